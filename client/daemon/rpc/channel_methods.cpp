#include <algorithm>
#include <array>
#include <climits>
#include <nlohmann/json.hpp>
#include <unordered_map>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

/// In the order of Placement.
constexpr std::array<std::string_view, 3> kPlacements{"link", "exchange", "copy"};

std::string needed_text(const json& arguments, const char* name) {
    auto text = text_argument(arguments, name);
    if (!text || text->empty()) throw Error(ExitCode::kUsage, name, "is missing");
    return std::move(*text);
}

json followed_json(const FollowView& view) {
    return {{"name", view.channel},
            {"folder", view.folder},
            {"place", kPlacements.at(static_cast<std::size_t>(view.placement))},
            {"labels", view.labels},
            {"files", view.files},
            {"pinned", view.pinned},
            {"assigned", view.assigned},
            {"check", view.check},
            {"onSwitch", view.on_switch},
            {"health", view.health},
            {"healthInterval", view.health_interval},
            {"hookTimeout", view.hook_timeout},
            {"state", name_of(view.state)},
            {"why", view.why},
            {"current", view.current},
            {"newest", view.newest},
            {"sequence", view.sequence},
            {"stale", view.stale},
            {"digest", view.digest},
            {"headRefusal", view.head_refusal},
            {"headExpires", view.head_expires},
            {"headLifetime", view.head_lifetime},
            {"rootExpires", view.root_expires},
            {"rootDigest", view.root_digest},
            {"progress", view.progress},
            {"rateDownload", view.rate},
            {"kept", view.kept},
            {"trackerTrouble", view.tracker_trouble},
            {"refused", view.refused}};
}

json channel_follow(Channels& channels, const json& arguments) {
    FollowRequest request;
    request.name = text_argument(arguments, "name").value_or("");
    if (request.name.empty() || text_argument(arguments, "channel")) {
        const auto file = decode_base64(needed_text(arguments, "channel"));
        if (!file) throw Error(ExitCode::kUsage, "channel", "is not base64");
        request.channel = *file;
    }
    request.folder = text_argument(arguments, "folder").value_or("");
    request.labels = texts_argument(arguments, "labels");
    request.files = texts_argument(arguments, "files");
    request.pin = number_argument(arguments, "pin", 0, INT_MAX);
    request.pin_digest = text_argument(arguments, "pin-digest").value_or("");
    request.hooks_mark = text_argument(arguments, "hooks-mark").value_or("");
    if (const auto place = text_argument(arguments, "place")) {
        const auto* const found = std::ranges::find(kPlacements, *place);
        if (found == kPlacements.end())
            throw Error(ExitCode::kUsage, "place", "is neither 'link' nor 'exchange' nor 'copy'");
        request.placement = static_cast<Placement>(found - kPlacements.begin());
    }
    channels.follow(request);
    return nullptr;
}

json channel_unfollow(Channels& channels, const json& arguments) {
    channels.unfollow(needed_text(arguments, "name"));
    return nullptr;
}

json channel_clean(Channels& channels, const json& arguments) {
    const std::string which = text_argument(arguments, "delete").value_or("none");
    if (which != "none" && which != "old" && which != "all")
        throw Error(ExitCode::kUsage, "delete", "must be none, old or all");
    const ReleaseDeletion deletion = which == "all"   ? ReleaseDeletion::kAll
                                     : which == "old" ? ReleaseDeletion::kOld
                                                      : ReleaseDeletion::kNone;
    json list = json::array();
    for (const UnfollowedRelease& one :
         channels.clean(text_argument(arguments, "name").value_or(""), deletion))
        list.push_back({{"channel", one.channel}, {"path", one.path}, {"kept", one.kept}});
    return {{"releases", std::move(list)}};
}

json host_get(Channels& channels, const json& arguments) {
    if (flag_argument(arguments, "report").value_or(false)) channels.report_now();
    const HostView host = channels.host();
    return {{"id", host.id}, {"reportFailure", host.report_failure}, {"labels", host.labels}};
}

json host_set(Channels& channels, const json& arguments) {
    if (auto labels = texts_argument(arguments, "labels")) channels.set_labels(std::move(*labels));
    return nullptr;
}

json channel_say(Channels& channels, const json& arguments) {
    std::vector<std::string> items;
    for (const std::string& text : texts_argument(arguments, "items").value_or(std::vector<std::string>())) {
        auto item = decode_base64(text);
        if (!item) throw Error(ExitCode::kUsage, "items", "are not base64");
        items.push_back(std::move(*item));
    }
    channels.say(needed_text(arguments, "name"), std::move(items));
    return nullptr;
}

json channel_import(Channels& channels, const json& arguments) {
    const auto file = decode_base64(needed_text(arguments, "file"));
    if (!file) throw Error(ExitCode::kUsage, "file", "is not base64");
    return {{"refused", channels.take_bundle(*file, text_argument(arguments, "content").value_or(""))}};
}

json channel_get(Channels& channels, const json&) {
    json list = json::array();
    for (const FollowView& view : channels.followed()) list.push_back(followed_json(view));
    return {{"channels", std::move(list)}};
}

}  // namespace

ChannelMethod find_channel_method(const std::string& name) {
    static const std::unordered_map<std::string, ChannelMethod> table{{"channel-follow", channel_follow},
                                                                      {"channel-unfollow", channel_unfollow},
                                                                      {"channel-clean", channel_clean},
                                                                      {"host-get", host_get},
                                                                      {"host-set", host_set},
                                                                      {"channel-say", channel_say},
                                                                      {"channel-import", channel_import},
                                                                      {"channel-get", channel_get}};
    const auto found = table.find(name);
    return found == table.end() ? nullptr : found->second;
}

}  // namespace shoal::daemon
