#include "client/channels/publish/rollback.hpp"

#include <fmt/format.h>

#include <ctime>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using channel::Change;

channel::Head send_rollback(const Publisher& publisher, const ChannelState& state, const ChangeStep& step,
                            bool waits, const Warn& warn) {
    if (!step.sends) {
        const channel::SignedHead& head = state.current.value().said.head;
        publisher.point(head);  // some trackers may not have it yet
        return head.head;
    }
    const channel::ReleaseName target = step.change.assigned();
    const channel::Release release = publisher.trackers().package(target).release.release;
    if (!state.hosts.empty() && publisher.trackers().has_no_seed(release)) {
        // A tracker that has just lost its swarms knows no seed either, so a waiting job may try.
        if (!waits)
            throw Error(ExitCode::kNoPeer, fmt::format("release {}", target.number),
                        "the trackers know no host that has it",
                        "name another one with --release, or use --wait to see whether the hosts find it");
        warn(fmt::format(
            "release {}: the trackers know no host that has it, so the hosts may keep their current one",
            target.number));
    }
    const channel::SignedHead head =
        publisher.sign(state.next_sequence(), target, step.wave, release.info_hash_v1);
    publisher.point(head, step.change);
    return head.head;
}

}  // namespace

void roll_back(const Publisher& publisher, const RollbackOptions& options, const WaitCalls& calls,
               const std::function<void(const RolledBack&)>& on_sent, const StopSignal& stop) {
    FleetWait wait(publisher, options, calls, "rollback");
    const ChannelState state = read_state(publisher, stop, calls.warn);
    if (state.history.releases.empty() && !state.current)
        throw Error(ExitCode::kUsage, publisher.root().name, "has no release yet",
                    "publish one with 'shoal publish'");
    const ChangeStep step = plan_change(state, {Change::Action::kRollback, options.release, false,
                                                options.wait, options.retry, std::time(nullptr)});
    const channel::Head head = send_rollback(publisher, state, step, options.wait, calls.warn);
    const bool is_rollback = step.change.action == Change::Action::kRollback;
    on_sent({head, is_rollback ? step.change.replaces : step.change.desired.number, step.repeats});
    if (!options.wait) return;
    wait.start(head.sequence, step);
    wait.until_ready();
    wait.finish();
}

}  // namespace shoal::client
