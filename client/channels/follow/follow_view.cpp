#include "client/channels/follow/follow_view.hpp"

#include <algorithm>
#include <string>

#include "common/text/hex.hpp"

namespace shoal::daemon {
namespace {

std::string main_problem(const FollowView& view, const FollowProblems& problems) {
    if (!problems.error.empty()) return std::string(problems.error);
    if (!problems.damage.empty()) return "its copy needs repair: " + std::string(problems.damage);
    if (problems.vanished)
        return "its directory had vanished: mount its disk, or 'shoal follow' it again to accept that";
    if (problems.obstructed) return "'current' contains files that belong to no release: move it away";
    if (!problems.health_failure.empty()) return "--health: " + std::string(problems.health_failure);
    return view.head_refusal;
}

}  // namespace

FollowView view_of(const Assignment& assignment, const FollowHooks& hooks, const LocalRelease* current,
                   std::int64_t now) {
    const FollowRecord& record = assignment.record;
    FollowView view;
    view.channel = assignment.root.name;
    view.folder = record.folder;
    view.placement = record.placement;
    view.labels = record.all_labels();
    view.pinned = record.pinned.has_value();
    view.assigned = record.assigned;
    view.check = hooks.check;
    view.on_switch = hooks.on_switch;
    view.health = hooks.health;
    view.health_interval = hooks.health_interval;
    view.hook_timeout = hooks.seconds;
    view.root_expires = assignment.root.expires;
    view.head_lifetime = assignment.root.lifetime;
    view.state = state_of(assignment, current);
    view.current = current == nullptr ? 0 : current->name.number;
    for (const LocalRelease& release : record.releases.all())
        if (release.complete && !release.superseded) view.kept.push_back(release.name.number);
    if (assignment.head == nullptr) return view;
    view.newest = assignment.head->release;
    view.digest = hex(channel::view(assignment.head->digest));
    view.sequence = assignment.head->sequence;
    view.head_expires = assignment.head->expires;
    view.stale = view.head_expires <= now;
    if (const auto due = assignment.due()) view.due = due->number;
    view.rejected = assignment.gave_up();
    if (view.rejected) view.why = record.failure;
    return view;
}

void explain(FollowView& view, const FollowProblems& problems) {
    const bool is_current = view.state == FollowState::kSwitched || view.state == FollowState::kHealthy;
    if (view.state == FollowState::kFetching && !problems.no_space.empty()) {
        view.state = FollowState::kFailed;
        view.why = problems.no_space;
    } else if (view.state != FollowState::kHealthy && view.state != FollowState::kWaiting &&
               problems.error_lasts) {
        view.state = FollowState::kFailed;
    } else if (is_current && problems.keeps_changing) {
        view.state = FollowState::kFailed;
        view.why = "a program keeps writing to the release: stop it, and run 'shoal follow' again";
    } else if (is_current && !problems.damage.empty()) {
        view.state = FollowState::kFetching;
    } else if (view.state == FollowState::kHealthy && !problems.health_failure.empty()) {
        view.state = FollowState::kFailed;
        view.unhealthy = true;
        view.why = "--health: " + std::string(problems.health_failure);
    } else if (view.state == FollowState::kHealthy && !view.health.empty() && !view.checked_ago) {
        // The program has not run since the daemon's start. That it passed at some time tells a publisher
        // that the release was used successfully.
        constexpr std::int64_t kLongAgo = std::int64_t{1} << 30;
        view.state = FollowState::kSwitched;
        view.checked_ago = kLongAgo;
    }
    if (view.why.empty()) view.why = main_problem(view, problems);
}

double download_progress(const TorrentView& torrent) {
    if (torrent.size == 0) return 0;
    // `left` falls only with each complete piece, so the bytes that were received count if they are more.
    constexpr double kAlmostAll = 0.999;
    const auto size = static_cast<double>(torrent.size_wanted > 0 ? torrent.size_wanted : torrent.size);
    const double received = static_cast<double>(torrent.downloaded) - static_cast<double>(torrent.corrupt);
    return std::max(1 - static_cast<double>(torrent.left) / size, std::min(received / size, kAlmostAll));
}

}  // namespace shoal::daemon
