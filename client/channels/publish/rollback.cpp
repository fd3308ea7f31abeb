#include "client/channels/publish/rollback.hpp"

#include <fmt/format.h>

#include <ctime>
#include <system_error>

#include "client/channels/publish/rollback_note.hpp"
#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using channel::Change;

channel::Head send_rollback(const Publisher& publisher, const ChannelState& state, const ChangeStep& step,
                            const Warn& warn) {
    if (!step.sends) {
        const channel::SignedHead& head = state.current.value().said.head;
        publisher.point(head);  // some trackers may not have it yet
        return head.head;
    }
    const channel::ReleaseName target = step.change.assigned();
    const channel::Release release = publisher.trackers().package(target).release.release;
    const channel::SignedHead head =
        publisher.sign(state.next_sequence(), target, step.wave, release.info_hash_v1);
    if (!state.history.records_changes)
        write_rollback_note(publisher.files().rollback(), head, step.change, warn);
    publisher.point(head, step.change);
    // No refusal: a tracker that has just lost its swarms knows no seed either.
    if (publisher.trackers().has_no_seed(release))
        warn(
            fmt::format("release {}: the trackers know no host that has it, and hosts without it keep their "
                        "current release: publish its content again, or name another one with --release",
                        target.number));
    return head.head;
}

}  // namespace

void roll_back(const Publisher& publisher, const RollbackOptions& options, const WaitCalls& calls,
               const std::function<void(const RolledBack&)>& on_sent, const StopSignal& stop) {
    FleetWait wait(publisher, options, calls, "rollback");
    ChannelState state = read_state(publisher, stop, calls.warn);
    // The state has no history if the trackers are down, and asking again reports that.
    if (state.history.releases.empty() && publisher.history().releases.empty() && !state.current)
        throw Error(ExitCode::kUsage, publisher.root().name, "has no release yet",
                    "publish one with 'shoal publish'");
    std::error_code ignored;
    const bool has_note =
        !state.history.records_changes || std::filesystem::exists(publisher.files().rollback(), ignored);
    if (state.current && !state.history.change)
        state.history.change = read_rollback_note(publisher.files().rollback(), state.current->said.head);
    const ChangeStep step = plan_change(state, {Change::Action::kRollback, options.release, false,
                                                options.wait, options.retry, std::time(nullptr)});
    const channel::Head head = send_rollback(publisher, state, step, calls.warn);
    const bool is_rollback = step.change.action == Change::Action::kRollback;
    std::int64_t from = is_rollback ? step.change.replaces : step.change.desired.number;
    if (state.outdated_release != 0 && state.current && !step.repeats)
        from = state.current->said.head.head.release;
    on_sent({head, from, step.repeats});
    wait.start(head.sequence, step);
    if (options.wait) {
        wait.until_ready();
        wait.finish();
    } else if (is_rollback) {
        wait.leave_to_hosts();
    }
    // A rollback that is repeated from here on is a new one, so the command must not wait for a disk without
    // need.
    if (has_note) std::filesystem::remove(publisher.files().rollback(), ignored);
}

}  // namespace shoal::client
