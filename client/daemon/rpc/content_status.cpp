#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

json status_waiting(const std::string& why) {
    return {{"state", "waiting"}, {"why", why}};
}

json status_failed(ExitCode code, const std::string& why) {
    return {{"state", "failed"}, {"code", static_cast<int>(code)}, {"why", why}};
}

json status_ready(const std::filesystem::path& path) {
    return {{"state", "ready"}, {"path", path.string()}};
}

std::filesystem::path content_path_of(const TorrentView& torrent) {
    return std::filesystem::path(torrent.folder) / torrent.name;
}

ExitCode exit_code_of(TroubleReason reason) {
    switch (reason) {
        case TroubleReason::kDiskFull:
        case TroubleReason::kNotPermitted:
        case TroubleReason::kMissing:
        case TroubleReason::kFileSystem:
            return ExitCode::kFileSystem;
        case TroubleReason::kContentChanged:
        case TroubleReason::kPlaceTaken:
            return ExitCode::kMismatch;
        case TroubleReason::kBadTorrent:
            return ExitCode::kBadTorrent;
        default:
            return ExitCode::kFailed;
    }
}

json torrent_readiness(const TorrentView& torrent) {
    if (torrent.trouble == TroubleKind::kLocal)
        return status_failed(exit_code_of(torrent.trouble_reason), torrent.trouble_text);
    if (torrent.displaced) return status_failed(ExitCode::kMismatch, "another torrent replaced its content");
    if (torrent.state == TorrentState::kChecking || torrent.state == TorrentState::kCheckWaiting)
        return status_waiting("the content is being checked");
    if (torrent.delivered) return status_ready(content_path_of(torrent));
    if (torrent.state == TorrentState::kStopped) return status_waiting("the torrent is paused");
    return status_waiting("the download is not complete");
}

/// @param min_release  0: any
json channel_readiness(const FollowView& channel, int min_release) {
    if (channel.newest == 0 || channel.newest < min_release) {
        std::string why = channel.head_refusal.empty() ? channel.tracker_trouble : channel.head_refusal;
        if (why.empty() && channel.stale) why = "its head has expired, unless this host's clock is wrong";
        const std::string known = channel.newest == 0
                                      ? "no release is known yet"
                                      : fmt::format("the newest known release is {}", channel.newest);
        return status_waiting(why.empty() ? known : known + ": " + why);
    }
    // A service that waits for its release before it starts cannot pass a health check yet.
    if (channel.rejected || (channel.state == FollowState::kFailed && !channel.unhealthy))
        return status_failed(ExitCode::kFailed,
                             fmt::format("release {} was rejected: {}",
                                         channel.rejected ? channel.due : channel.newest, channel.why));
    if (channel.due == 0 || channel.due < min_release)
        return status_waiting(
            fmt::format("release {} has not been rolled out to this host yet", channel.newest));
    // The --on-switch command need not have ended: it may restart a service that itself waits.
    const bool switched =
        channel.due == channel.newest
            ? channel.state == FollowState::kSwitched || channel.state == FollowState::kHealthy ||
                  channel.unhealthy
            : channel.current == channel.due && std::ranges::count(channel.kept, channel.due) > 0;
    if (switched) return status_ready(std::filesystem::path(channel.folder) / "current");
    return status_waiting(fmt::format("the host has not switched to release {} yet{}{}", channel.due,
                                      channel.why.empty() ? "" : ": ", channel.why));
}

/// The torrents that `name` selects, in the order in which they were added.
std::vector<TorrentView> torrents_named(const Engine& engine, const std::string& name,
                                        const std::optional<LocalUser>& reader) {
    const auto is_visible = [&](const TorrentView& torrent) {
        return !reader || reader->may_read(content_path_of(torrent));
    };
    if (const std::string link = client::as_magnet(name); !link.empty()) {
        const auto number = engine.find(client::parse_magnet(link).info_hash());
        if (number && is_visible(engine.view(*number))) return {engine.view(*number)};
    }
    std::vector<TorrentView> by_name;
    std::vector<TorrentView> by_label;
    std::vector<TorrentView> by_prefix;
    // Shorter prefixes would reveal the info-hash digit by digit, and that admits to the swarm.
    const std::size_t min_digits = reader ? 40 : 4;
    const std::string prefix = lower_case(name);
    for (const TorrentNumber number : engine.torrents()) {
        const TorrentView torrent = engine.view(number);
        if (std::to_string(number) == name && is_visible(torrent)) return {torrent};
        // All releases of a channel may have the same name.
        if (torrent.name == name && torrent.role != TorrentRole::kRelease) by_name.push_back(torrent);
        if (std::ranges::count(torrent.settings.labels, name) > 0) by_label.push_back(torrent);
        if (prefix.size() >= min_digits && torrent.hash.starts_with(prefix)) by_prefix.push_back(torrent);
    }
    for (std::vector<TorrentView>* found : {&by_name, &by_label, &by_prefix}) {
        std::erase_if(*found, std::not_fn(is_visible));
        if (!found->empty()) return *found;
    }
    return {};
}

/// Reasons can quote trackers, other paths and the output of hooks.
json without_details(json status) {
    status.erase("info_hash");
    if (status.contains("why"))
        status["why"] = status.at("state") == "failed" ? "it has failed; the daemon's user can see why"
                                                       : "it is not ready yet";
    return status;
}

}  // namespace

json content_status(const Engine& engine, const Channels& channels, const json& arguments,
                    const std::optional<LocalUser>& reader) {
    const std::string name = text_argument(arguments, "name").value_or("");
    if (name.empty()) throw Error(ExitCode::kUsage, "name", "is missing");
    const int min_release = number_argument(arguments, "release", 0, INT_MAX).value_or(0);
    for (const FollowView& channel : channels.followed()) {
        if (channel.channel != name) continue;
        if (reader && !reader->may_read(std::filesystem::path(channel.folder) / "current")) continue;
        json status = channel_readiness(channel, min_release);
        status.update({{"channel", name}, {"release", channel.current}});
        if (channel.state == FollowState::kFetching) status["progress"] = channel.progress;
        return reader ? without_details(status) : status;
    }
    std::vector<TorrentView> found = torrents_named(engine, name, reader);
    if (found.empty() && reader)
        return status_waiting("the daemon has no such torrent or channel that this user may read");
    if (found.empty()) return status_waiting("the daemon has no such torrent or channel yet");
    if (min_release > 0) return status_failed(ExitCode::kUsage, "only a channel has releases");
    if (!std::ranges::all_of(found, &TorrentView::displaced))
        std::erase_if(found, [](const TorrentView& one) { return one.displaced; });
    // Torrents with the same path are versions of one content, and the one that was added last replaces it.
    const TorrentView& torrent = found.back();
    const auto elsewhere = [&](const TorrentView& one) {
        return content_path_of(one) != content_path_of(torrent);
    };
    if (std::ranges::any_of(found, elsewhere))
        return status_failed(ExitCode::kUsage,
                             fmt::format("matches {} torrents: pass the info-hash of one", found.size()));
    json status = torrent_readiness(torrent);
    status.update({{"name", torrent.name}, {"info_hash", torrent.hash}});
    if (torrent.has_metadata && torrent.left > 0 && torrent.size_wanted > 0)
        status["progress"] = 1 - static_cast<double>(torrent.left) / static_cast<double>(torrent.size_wanted);
    return reader ? without_details(status) : status;
}

}  // namespace shoal::daemon
