#include "client/channels/publish/change_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using channel::Change;
using channel::ReleaseName;

/// Silent hosts, and those that have no release yet, have no vote. Without any vote, the answer is yes.
bool most_hosts(const std::vector<HostStatus>& hosts, const auto& agrees) {
    std::size_t all = 0;
    std::size_t agreeing = 0;
    for (const HostStatus& host : hosts) {
        if (host.is_silent() || (host.current == 0 && host.state != "failed")) continue;
        ++all;
        if (agrees(host)) ++agreeing;
    }
    return all == 0 || 2 * agreeing > all;
}

bool most_hosts_run(const ChannelState& state, const ReleaseName& release) {
    return most_hosts(state.hosts, [&](const HostStatus& host) {
        const bool unconfirmed = host.state == "switched" && host.checked_at == 0;
        const bool unhealthy = host.state == "failed" && host.current == host.newest;
        return host.current == release.number && !unconfirmed && !unhealthy;
    });
}

const channel::Head& current_head(const ChannelState& state) {
    return state.current.value().said.head.head;
}

bool awaits_rollout(const channel::Head& head) {
    return head.wave && channel::is_for_nobody(*head.wave);
}

/// What was stable before the head's release, according to the head and that release.
std::optional<channel::Sha256> signed_predecessor(const ChannelState& state) {
    const channel::Head& head = current_head(state);
    if (head.wave && !awaits_rollout(head))
        return head.wave->others ? std::optional(head.wave->others->digest) : std::nullopt;
    const auto& release = state.current.value().said.release;
    return release ? release->release.previous : std::nullopt;
}

std::optional<ReleaseName> kept_with(const ChannelState& state,
                                     const std::optional<channel::Sha256>& digest) {
    const auto found = std::ranges::find_if(state.history.releases,
                                            [&](const ReleaseName& kept) { return kept.digest == digest; });
    return found == state.history.releases.end() ? std::nullopt : std::optional(*found);
}

/// A stored head may have no change beside it, and followers restore only the head.
Change change_implied_by_head(const ChannelState& state) {
    const channel::Head& head = current_head(state);
    const std::vector<ReleaseName>& kept = state.history.releases;
    if (head.wave && !awaits_rollout(head))
        return {Change::Action::kRollout, Change::State::kInProgress, head.newest(), head.wave->others};
    if (!head.wave && !kept.empty() && head.release < kept.back().number)
        return {Change::Action::kRollback, Change::State::kSent, head.newest(), head.newest(),
                kept.back().number};
    return {Change::Action::kPublish, Change::State::kSent, head.newest(),
            kept_with(state, signed_predecessor(state))};
}

bool is_recorded(const ChannelState& state) {
    return state.history.change && state.history.change->describes(current_head(state));
}

/// A change for which no job waits is finished once most hosts run its release.
Change last_change(const ChannelState& state) {
    const channel::Head& head = current_head(state);
    Change change = is_recorded(state) ? state.history.change.value() : change_implied_by_head(state);
    if (change.state == Change::State::kSent && !head.staged() && most_hosts_run(state, change.desired))
        change.state = Change::State::kFinished;
    return change;
}

bool has_ended(const Change& change) {
    return change.state == Change::State::kFinished || change.state == Change::State::kUndone;
}

Change::State first_state(const ChangeRequest& request) {
    return request.waits ? Change::State::kInProgress : Change::State::kSent;
}

/// Staging replaces a change whose job has ended early, but not one that hosts were left to finish alone.
std::optional<ReleaseName> assigned_while_staged(const ChannelState& state) {
    const bool goes_on =
        state.current && !state.is_superseded() &&
        (awaits_rollout(current_head(state)) || last_change(state).state == Change::State::kSent);
    return goes_on ? state.current->everybodys() : stable_release(state);
}

ChangeStep begin_change(const ChannelState& state, const ChangeRequest& request, const ReleaseName& desired) {
    ChangeStep step{{request.action, first_state(request), desired, stable_release(state),
                     state.current ? current_head(state).release : 0}};
    if (request.staged)
        step.wave = channel::Wave{0, {}, assigned_while_staged(state)};
    else if (request.action == Change::Action::kRollout)
        step.wave = channel::Wave{0, {}, step.change.previous};
    // A host that has missed the return still holds its rejection.
    const auto& recorded = state.history.change;
    if (step.wave && (request.retry || (recorded && recorded->state == Change::State::kUndone &&
                                        recorded->desired == desired)))
        step.wave->attempt = state.next_sequence();
    return step;
}

/// For a request that names the head's release.
ChangeStep continue_change(const ChannelState& state, const ChangeRequest& request) {
    const channel::Head& head = current_head(state);
    const Change last = last_change(state);
    ChangeStep step{last, head.wave, head.expires <= request.now, true, request.waits && !has_ended(last)};
    const bool is_rollout = request.action == Change::Action::kRollout;
    const bool advances = !request.staged && (head.staged() || (is_rollout && head.wave && !has_ended(last) &&
                                                                last.action != Change::Action::kRollback));
    if (advances) {
        step.change.action = request.action;
        if (awaits_rollout(head)) step.change.previous = step.wave.value().others = stable_release(state);
        if (!is_rollout) step.wave = channel::Wave{channel::kBuckets, {}, step.change.previous};
    }
    const bool retries =
        request.retry || (last.state == Change::State::kFailed && request.waits && !request.staged);
    if (retries) {
        if (!step.wave)
            step.wave = channel::Wave{channel::kBuckets, {}, kept_with(state, signed_predecessor(state))};
        step.wave->attempt = state.next_sequence();
    }
    if (!advances && !retries) return step;
    step.sends = true;
    if (has_ended(last)) return step;
    step.decides = true;
    step.change.state = first_state(request);
    step.change.reason.clear();
    return step;
}

Error not_kept(const ChannelState& state, const std::string& what) {
    std::string there;
    for (const ReleaseName& kept : state.history.releases)
        there += fmt::format("{}{}", there.empty() ? "" : ", ", kept.number);
    return {ExitCode::kUsage, what,
            there.empty() ? "the trackers keep none" : "the trackers keep only " + there,
            "name one of them with --release, or publish its content again"};
}

/// Whether a rollback or an automatic return has made the head's release the current one. Throws Error if the
/// trackers have lost what would show that.
bool has_returned(const ChannelState& state) {
    const channel::Head& head = current_head(state);
    const CurrentHead& current = state.current.value();
    // Only the head that publishes a release has its number as the sequence, or is stored here with it.
    if (head.sequence == head.release || (!current.at_trackers && current.said.release)) return false;
    const Change last = last_change(state);
    // `rollback --release` can also lead to a later release, which a rollback may withdraw again.
    const bool has_advanced = has_ended(last) && last.replaces != 0 && last.replaces < head.release;
    if (last.state == Change::State::kUndone || (last.action == Change::Action::kRollback && !has_advanced))
        return true;
    if (is_recorded(state) || head.staged()) return false;
    throw Error(ExitCode::kUsage, fmt::format("release {}", head.release),
                "the trackers do not know how it became the current one, so a rollback may have led to it",
                "name the target with --release; 'shoal channel status' lists the releases");
}

/// The target of a rollback that names none. It is the head's own release if the fleet has just returned.
ReleaseName way_back(const ChannelState& state) {
    std::optional<channel::Sha256> digest;
    if (!state.current || awaits_rollout(current_head(state))) {
        if (const auto name = state.current ? stable_release(state) : state.history.last)
            digest = name->digest;
    } else {
        if (has_returned(state)) return current_head(state).newest();
        digest = signed_predecessor(state);
    }
    const std::string newest =
        state.current ? std::to_string(current_head(state).release) : "the current one";
    if (!digest)
        throw Error(ExitCode::kUsage, "release " + newest, "is the first release that the fleet has used",
                    "name another one with --release");
    if (const auto kept = kept_with(state, digest)) return *kept;
    throw not_kept(state, "the release before " + newest);
}

ReleaseName named_release(const ChannelState& state, const ChangeRequest& request) {
    if (!request.release) return way_back(state);
    if (state.current && current_head(state).release == *request.release) return current_head(state).newest();
    const auto kept = std::ranges::find(state.history.releases, *request.release, &ReleaseName::number);
    if (kept != state.history.releases.end()) return *kept;
    const std::string what = fmt::format("release {}", *request.release);
    if (request.action == Change::Action::kRollback) throw not_kept(state, what);
    throw Error(ExitCode::kUsage, what, "the trackers do not have it",
                "'shoal channel status' lists their releases");
}

}  // namespace

std::optional<ReleaseName> stable_release(const ChannelState& state) {
    const auto assigned = state.current ? state.current->everybodys() : state.history.last;
    const bool in_use = assigned && most_hosts_run(state, *assigned);
    // Hosts that run a later release than the trackers know must never be returned to an older one.
    if (!state.current || state.is_superseded()) return in_use ? assigned : std::nullopt;
    const Change last = last_change(state);
    if (in_use || has_ended(last)) return assigned;
    // Hosts that have not returned yet still run the withdrawn release, so only rejections count against a
    // rollback.
    const auto accepts = [&](const HostStatus& host) {
        return host.state != "failed" || !host.reports_on(last.desired) ||
               host.current == last.desired.number;
    };
    if (last.action == Change::Action::kRollback && most_hosts(state.hosts, accepts)) return assigned;
    return last.previous ? kept_with(state, last.previous->digest) : std::nullopt;
}

ChangeStep plan_change(const ChannelState& state, const ChangeRequest& request) {
    if (request.action == Change::Action::kPublish && !request.release)
        return begin_change(state, request, {});
    const ReleaseName desired = named_release(state, request);
    const bool is_head = state.current && current_head(state).newest() == desired;
    // A rollback must not take over the automatic return of another command.
    const auto may_continue = [&](const Change& last) {
        return request.action != Change::Action::kRollback || last.action == request.action ||
               has_ended(last);
    };
    if (is_head && may_continue(last_change(state))) return continue_change(state, request);
    if (request.action == Change::Action::kRollout && state.current && desired == state.current->everybodys())
        throw Error(ExitCode::kUsage, fmt::format("release {}", desired.number),
                    "is already fully rolled out", "publish the next release with --staged");
    return begin_change(state, request, desired);
}

Change after_failure(Change change, const channel::Wave& wave, const std::vector<HostStatus>& failed) {
    // Staging has moved no host, so it does not undo the release that hosts have accepted meanwhile.
    if (channel::is_for_nobody(wave) && wave.others &&
        std::ranges::count(failed, wave.others->number, &HostStatus::current) > 0)
        change.previous = wave.others;
    const bool returns =
        change.previous && change.previous != change.desired && change.action != Change::Action::kRollback;
    change.state = returns ? Change::State::kUndone : Change::State::kFailed;
    return change;
}

}  // namespace shoal::client
