#include "client/channels/follow/follow_plan.hpp"

#include <algorithm>
#include <utility>

namespace shoal::daemon {
namespace {

using Kind = FollowAction::Kind;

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

bool runs_hooks(const FollowAction& action) {
    return action.kind == Kind::kCheck || action.kind == Kind::kSwitch;
}

const LocalRelease* last_used(const FollowRecord& record) {
    return record.told ? record.releases.find(*record.told) : nullptr;
}

bool needs_repair(const LocalRelease& release, const Observed& observed) {
    return release.adopted ||
           (observed.is_damaged(release) && (&release != observed.current || observed.may_repair_current));
}

void update_interim(Assignment& assignment, const Activity& activity) {
    const FollowRecord& record = assignment.record;
    PlanState& state = assignment.state;
    if (abandons_interim(assignment, activity)) {
        state.skipped = state.skipped || activity.advances;
        state.interim.reset();
    } else if (record.told == state.interim && record.told_ended) {
        state.interim.reset();
    } else if (const LocalRelease* const known = record.releases.with_digest(state.interim->digest)) {
        state.interim = known->name;  // a substitute has no number until its manifest is here
    }
}

/// Turns to the repair of the release in use, to the stable release, or to the staged one.
void avoid_stall(Assignment& assignment, const Observed& observed) {
    PlanState& state = assignment.state;
    if (assignment.has_two_downloads()) state.unserved = !state.unserved;
    const LocalRelease* const last = last_used(assignment.record);
    if (last != nullptr && last->name != assignment.goal() &&
        (!last->complete || needs_repair(*last, observed)))
        state.interim = last->name;
    else
        state.interim = assignment.substitute(observed.current);
}

/// Returns kNothing once the host runs the complete `goal`.
Kind next_step(const Assignment& assignment, const LocalRelease& goal, const Observed& observed) {
    const FollowRecord& record = assignment.record;
    const bool was_used = record.told == goal.name && record.told_ended;
    if (&goal != observed.current) {
        if (was_used && observed.obstructed) return Kind::kNothing;
        const bool is_checked = !observed.has_check || goal.healthy || assignment.state.checked == goal.name;
        return is_checked ? Kind::kSwitch : Kind::kCheck;
    }
    // A later head does not make a release healthy whose switch has failed, so that is tried again.
    const bool repeats = !was_used || (record.told_failed && !assignment.gave_up());
    return repeats || (observed.current_differs && observed.may_repair_current) ? Kind::kSwitch
                                                                                : Kind::kNothing;
}

FollowAction next_action(const Assignment& assignment, const Observed& observed) {
    const LocalReleases& releases = assignment.record.releases;
    if (const auto goal = assignment.goal()) {
        const LocalRelease* const release = releases.find(*goal);
        if (release != nullptr && needs_repair(*release, observed)) return {Kind::kRepair, *goal};
        const bool stages_first = assignment.state.unserved && assignment.has_two_downloads();
        if (release == nullptr || !release->complete)
            return {Kind::kDownload, stages_first ? assignment.head->newest() : *goal};
        if (const Kind step = next_step(assignment, *release, observed); step != Kind::kNothing)
            return {step, *goal};
    } else if (const LocalRelease* const current = observed.current;
               current != nullptr && !current->adopted) {
        if (needs_repair(*current, observed)) return {Kind::kRepair, current->name};
        if (!current->complete) return {Kind::kDownload, current->name};
    }
    // What is not to be used here yet is downloaded, so that its wave finds it here.
    if (assignment.head == nullptr) return {};
    const channel::ReleaseName newest = assignment.head->newest();
    if (const LocalRelease* const next = releases.find(newest); next != nullptr && next->adopted)
        return {Kind::kRepair, newest};
    return assignment.has_newest() ? FollowAction{} : FollowAction{Kind::kDownload, newest};
}

}  // namespace

std::optional<channel::ReleaseName> Assignment::due() const {
    if (head == nullptr) return std::nullopt;
    const bool waits = head->wave && !channel::is_in(*head->wave, root.name, host, record.all_labels());
    return waits ? head->wave->others : head->newest();
}

std::optional<channel::ReleaseName> Assignment::goal() const {
    if (head != nullptr && state.interim) return state.interim;
    const auto assigned = due();
    if (!assigned || !gave_up()) return assigned;
    if (const LocalRelease* const same = record.releases.find(*assigned)) {
        if (same->healthy) return assigned;  // see is_return()
        if (const LocalRelease* const older = older_alternative(*this, *same)) return older->name;
    }
    if (const LocalRelease* const last = record.releases.last_healthy(*assigned, root.publish_keys))
        return last->name;
    return state.previous_rejected ? std::nullopt : stable();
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
    if (!assigned || !name || name == record.told || state.interim || gave_up() || state.previous_rejected)
        return std::nullopt;
    const bool lags = current == nullptr || (current->name.number < assigned->number && !has(*name));
    return lags && !has(*assigned) ? name : std::nullopt;
}

bool Assignment::is_return() const {
    const auto assigned = due();
    if (!assigned || state.interim || is_being_rolled_out(*head, *assigned)) return false;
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
    return assigned && !state.interim && assigned != head->newest() && !has(*assigned) && !has_newest();
}

bool Observed::is_damaged(const LocalRelease& release) const {
    return std::ranges::contains(damaged, release.name);
}

bool Observed::keeps_changing() const {
    return current != nullptr && !may_repair_current && (current_differs || is_damaged(*current));
}

bool abandons_interim(const Assignment& assignment, const Activity& activity) {
    const PlanState& state = assignment.state;
    if (!state.interim || activity.action.kind != Kind::kDownload ||
        activity.action.release.digest != state.interim->digest)
        return false;
    if (assignment.gave_up()) return activity.is_stalled;  // no newer release waits
    // A correction should not wait long for the release that it replaces. Skipping only once still ensures
    // progress.
    return !activity.advances || (activity.is_far_from_done && !state.skipped);
}

Plan plan(Assignment assignment, const Observed& observed) {
    const FollowRecord& record = assignment.record;
    const FollowAction& running = observed.activity.action;
    if (assignment.state.interim) update_interim(assignment, observed.activity);
    if (runs_hooks(running) && running.release == assignment.goal()) return {running, assignment.state};
    if (observed.activity.is_stalled && !assignment.state.interim) avoid_stall(assignment, observed);
    Plan next{next_action(assignment, observed), assignment.state};
    // During its repair, the last healthy release would otherwise give way to an older one.
    if (next.action.kind == Kind::kRepair && assignment.gave_up() &&
        next.action.release == assignment.goal() && next.action.release != assignment.due())
        next.state.interim = next.action.release;
    const LocalRelease* const last = last_used(record);
    if (observed.current == nullptr && !observed.obstructed && !runs_hooks(next.action) && last != nullptr &&
        last->complete && !observed.is_damaged(*last))
        next.restore = last;
    return next;
}

PlanState after_head(const Assignment& before, const channel::Head& head, bool continues,
                     const Activity& activity, FollowRecord& record) {
    const auto goal = before.goal();
    const bool rejects = before.still_rejects(head);
    record.given_up = head.sequence;
    if (!rejects) record.end_rejection();
    PlanState next{.previous_rejected = rejects && before.state.previous_rejected,
                   .skipped = before.state.skipped};
    // A slow host would never switch if it did not finish what it has begun.
    const bool repairs = record.told == goal && activity.action.kind == Kind::kDownload;
    if (continues && !repairs && activity.action.kind != Kind::kNothing && activity.action.release == goal &&
        activity.advances && goal != Assignment{record, before.root, &head, before.host}.due())
        next.interim = goal;
    return next;
}

PlanState after_failed_check(Assignment assignment, const channel::ReleaseName& release,
                             const std::string& why, FollowRecord& record) {
    PlanState& state = assignment.state;
    if (std::exchange(state.interim, std::nullopt)) {
        // The head's own release has not been tried yet.
        state.previous_rejected = release == assignment.stable();
    } else if (assignment.gave_up()) {
        state.previous_rejected = true;
    } else if (assignment.head != nullptr) {
        record.given_up = assignment.head->sequence;
        record.failure = why;
        state.previous_rejected = false;
    }
    return state;
}

PlanState after_failed_switch(const Assignment& assignment, LocalRelease& release, const std::string& why,
                              FollowRecord& record) {
    record.told_ended = record.told_failed = true;
    if (assignment.gave_up()) return assignment.state;  // this was the way back already
    const bool was_healthy = std::exchange(release.healthy, assignment.is_return());
    record.note_failed_switch(release.name.number);
    PlanState state = after_failed_check(assignment, release.name, why, record);
    // A superseded release must not stay in use during the next download either.
    const LocalRelease* const last = record.releases.last_healthy(release.name, assignment.root.publish_keys);
    if (!assignment.gave_up() && !was_healthy && last != nullptr) state.interim = last->name;
    return state;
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
