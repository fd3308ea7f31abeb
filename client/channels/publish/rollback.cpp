#include "client/channels/publish/rollback.hpp"

#include <fmt/format.h>

#include <ctime>
#include <optional>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using channel::Change;

channel::Head send_rollback(const Publisher& publisher, const ChannelState& state, const ChangeStep& step,
                            const std::optional<channel::Release>& target) {
    if (!target) {
        const channel::SignedHead& head = state.current.value().said.head;
        publisher.point(head);  // some trackers may not have it yet
        return head.head;
    }
    const channel::SignedHead head =
        publisher.sign(state.next_sequence(), step.change.assigned(), step.wave, target->info_hash_v1);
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
    const auto plan = [&](bool waits) {
        return plan_change(state, {Change::Action::kRollback, options.release, false, waits, options.retry,
                                   std::time(nullptr)});
    };
    ChangeStep step = plan(options.wait);
    std::optional<channel::Release> target;
    if (step.sends) target = publisher.trackers().package(step.change.assigned()).release.release;
    // Hosts may still rebuild such a release, or the tracker may have lost its swarms. Only the hosts can
    // tell.
    const bool is_unserved = target && !state.hosts.empty() && publisher.trackers().has_no_seed(*target);
    if (is_unserved) {
        step = plan(true);
        calls.warn(
            fmt::format("release {}: the trackers know no host that has it, so this waits for the hosts: "
                        "publish its content again, or name another one with --release",
                        step.change.assigned().number));
    }
    const channel::Head head = send_rollback(publisher, state, step, target);
    const bool is_rollback = step.change.action == Change::Action::kRollback;
    on_sent({head, is_rollback ? step.change.replaces : step.change.desired.number, step.repeats});
    if (!options.wait && !is_unserved) return;
    wait.start(head.sequence, step);
    wait.until_ready();
    wait.finish();
    wait.report_result();
}

}  // namespace shoal::client
