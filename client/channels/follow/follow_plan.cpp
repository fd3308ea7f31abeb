#include "client/channels/follow/follow_plan.hpp"

#include <algorithm>

namespace shoal::daemon {
namespace {

bool is_being_rolled_out(const channel::Head& head, const channel::ReleaseName& release) {
    return head.staged() && release == head.newest();
}

/// The release to use instead of one whose switch has failed here; null: there is none.
/// Later releases are left out, because a return of the fleet has withdrawn them.
const LocalRelease* older_alternative(const Assignment& assignment, const LocalRelease& release) {
    if (!assignment.record.failed_switches.contains(release.name.number) ||
        is_being_rolled_out(*assignment.head, release.name))
        return nullptr;
    return assignment.record.releases.last_healthy(release.name, assignment.root.publish_keys,
                                                   release.name.number - 1);
}

}  // namespace

std::optional<channel::ReleaseName> Assignment::due() const {
    if (head == nullptr) return std::nullopt;
    const bool waits = head->wave && !channel::is_in(*head->wave, root.name, host, record.labels);
    return waits ? head->wave->others : head->newest();
}

std::optional<channel::ReleaseName> Assignment::goal() const {
    if (head != nullptr && begun) return begun;
    const auto assigned = due();
    if (!assigned || !gave_up()) return assigned;
    if (const LocalRelease* const same = record.releases.find(*assigned)) {
        if (same->healthy) return assigned;  // see is_return()
        if (const LocalRelease* const older = older_alternative(*this, *same)) return older->name;
    }
    if (const LocalRelease* const last = record.releases.last_healthy(*assigned, root.publish_keys))
        return last->name;
    return previous_rejected ? std::nullopt : stable();
}

std::optional<channel::ReleaseName> Assignment::stable() const {
    const auto assigned = due();
    if (!assigned) return std::nullopt;
    if (head->wave && head->wave->others && head->wave->others != assigned) return head->wave->others;
    const LocalRelease* const release = record.releases.find(*assigned);
    if (release == nullptr || !release->previous) return std::nullopt;
    const LocalRelease* const known = record.releases.with_digest(*release->previous);
    return known == nullptr ? channel::ReleaseName{0, *release->previous} : known->name;
}

std::optional<channel::ReleaseName> Assignment::substitute(const LocalRelease* current) const {
    const auto assigned = due();
    const auto name = stable();
    if (!assigned || !name || name == record.told || begun || gave_up() || previous_rejected)
        return std::nullopt;
    const bool lags = current == nullptr || (current->name.number < assigned->number && !has(*name));
    return lags && !has(*assigned) ? name : std::nullopt;
}

bool Assignment::is_return() const {
    const auto assigned = due();
    if (!assigned || begun || is_being_rolled_out(*head, *assigned)) return false;
    const LocalRelease* const release = record.releases.find(*assigned);
    if (release == nullptr || release->healthy) return release != nullptr;
    // A release that has never worked here fails for a reason of its own.
    if (older_alternative(*this, *release) != nullptr) return false;
    return std::ranges::any_of(record.releases.all(), [&](const LocalRelease& one) {
        return one.name.number > assigned->number && one.name != head->newest();
    });
}

bool Assignment::still_rejects(const channel::Head& next) const {
    const bool retries = head != nullptr && next.wave && next.wave->attempt > head->sequence;
    return gave_up() && !retries && due() == Assignment{record, root, &next, host}.due();
}

bool Assignment::wants(const channel::ReleaseName& release) const {
    return head != nullptr && (release == head->newest() || release == due() || release == goal());
}

bool Assignment::has(const channel::ReleaseName& release) const {
    const LocalRelease* const local = record.releases.find(release);
    return local != nullptr && local->complete;
}

bool Assignment::has_two_downloads() const {
    const auto assigned = due();
    return assigned && !begun && assigned != head->newest() && !has(*assigned) && !has_newest();
}

FollowAction next_action(const Assignment& assignment, const DiskState& disk, bool has_check) {
    using enum FollowAction::Kind;
    const FollowRecord& record = assignment.record;
    if (const auto goal = assignment.goal()) {
        const LocalRelease* const release = record.releases.find(*goal);
        if (release != nullptr && (release->adopted || disk.goal_needs_repair)) return {kRepair, *goal};
        const bool stages_first = assignment.unserved && assignment.has_two_downloads();
        if (release == nullptr || !release->complete)
            return {kDownload, stages_first ? assignment.head->newest() : *goal};
        if (disk.current == nullptr || disk.current->name != *goal)
            return {has_check && !release->healthy ? kCheck : kSwitch, *goal};
        // A later head does not make a release healthy whose switch has failed, so that is tried again.
        if (record.told != goal || !record.told_ended || (record.told_failed && !assignment.gave_up()))
            return {kSwitch, *goal};
    }
    // What is not to be used here yet is downloaded, so that its wave finds it here.
    if (assignment.head == nullptr) return {};
    const channel::ReleaseName newest = assignment.head->newest();
    if (const LocalRelease* const next = record.releases.find(newest); next != nullptr && next->adopted)
        return {kRepair, newest};
    return assignment.has_newest() ? FollowAction{} : FollowAction{kDownload, newest};
}

FollowState state_of(const Assignment& assignment, const LocalRelease* current) {
    if (assignment.head == nullptr) return FollowState::kWaiting;
    const channel::ReleaseName newest = assignment.head->newest();
    if (assignment.gave_up() && assignment.due() == newest) return FollowState::kFailed;
    if (!assignment.has_newest()) return FollowState::kFetching;
    if (current == nullptr || current->name != newest || assignment.gave_up()) return FollowState::kFetched;
    const bool told = assignment.record.told == newest && assignment.record.told_ended;
    return told ? FollowState::kHealthy : FollowState::kSwitched;
}

}  // namespace shoal::daemon
