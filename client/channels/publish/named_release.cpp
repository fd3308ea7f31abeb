#include "client/channels/publish/named_release.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>

#include "channel/channel_name.hpp"
#include "client/channels/tracker_api/channel_trackers.hpp"
#include "client/content/existing_content.hpp"
#include "common/text/text.hpp"
#include "manifest/edit.hpp"

namespace shoal::client {
namespace {

channel::Package latest_package(const ChannelTrackers& trackers, const std::string& name) {
    auto current = trackers.current();
    if (current && current->head.head.expires <= std::time(nullptr))
        throw Error(ExitCode::kRefused, name, "its head has expired", "run 'shoal channel renew'");
    if (current && !current->head.head.staged()) return {current->release, std::move(current->manifest)};
    if (current && current->head.head.wave->others) return trackers.package(*current->head.head.wave->others);
    throw Error(ExitCode::kFailed, name, "has no release in use yet", "publish one with 'shoal publish'");
}

channel::Package numbered_package(const ChannelTrackers& trackers, const std::string& name,
                                  std::int64_t number) {
    std::vector<std::int64_t> kept;
    for (const channel::ReleaseName& release : trackers.history().releases) {
        if (release.number == number) return trackers.package(release);
        kept.push_back(release.number);
    }
    throw Error(ExitCode::kFailed, fmt::format("{}@{}", name, number),
                "the trackers do not keep this release",
                kept.empty() ? "publish one with 'shoal publish'"
                             : fmt::format("choose one of {}", fmt::join(kept, ", ")));
}

}  // namespace

std::optional<ReleaseReference> ReleaseReference::parse(const std::string& text) {
    const std::size_t at = text.rfind('@');
    if (at == std::string::npos || text.contains("://") || is_there(text)) return std::nullopt;
    const std::string name = text.substr(0, at);
    const std::string suffix = text.substr(at + 1);
    if (!name.ends_with(".channel") && !channel::name_problem(name).empty()) return std::nullopt;
    if (suffix == "latest") return ReleaseReference{name};
    const auto number = parse_number<std::int32_t>(suffix);
    return number && *number > 0 ? std::optional(ReleaseReference{name, *number}) : std::nullopt;
}

NamedRelease fetch_release(const ReleaseReference& reference, const FleetAccess& fleet, const Warn& warn,
                           const std::string& token) {
    const channel::Root root = load_newest_channel(reference.channel, fleet, warn).root.root;
    const ChannelTrackers trackers(root, fleet, token, warn);
    channel::Package package = reference.number == 0
                                   ? latest_package(trackers, root.name)
                                   : numbered_package(trackers, root.name, reference.number);
    const channel::Release release = package.release.release;
    if (const std::string problem = channel::manifest_problem(release, package.manifest); !problem.empty())
        throw Error(ExitCode::kRefused, root.name, problem, "ask another tracker");
    package.manifest = with_trackers(package.manifest, trackers.announce_urls());
    return {std::move(package), fmt::format("{}@{}", root.name, release.number),
            trackers.has_no_seed(release)};
}

std::optional<std::string> manifest_named(const std::string& text, const FleetAccess& fleet,
                                          const Warn& warn) {
    const auto reference = ReleaseReference::parse(text);
    return reference ? std::optional(fetch_release(*reference, fleet, warn).package.manifest) : std::nullopt;
}

std::string with_trackers(const std::string& manifest, const std::vector<std::string>& urls) {
    manifest::EditOptions edit;
    edit.trackers = std::vector<std::vector<std::string>>{urls};
    return manifest::edit_manifest(manifest, "the release", edit);
}

}  // namespace shoal::client
