#include "client/channels/publish/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "client/channels/publish/channel_state.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

std::string except_on(const WaveProgress& result) {
    std::string text;
    const auto add = [&text](std::size_t hosts, std::string_view kind) {
        if (hosts > 0) text += (text.empty() ? " except on " : " and ") + count_of(hosts, kind);
    };
    add(result.failed.size(), "failed host");
    add(result.skipped.size(), "silent host");
    add(result.pinned.size(), "pinned host");
    return text;
}

void require_releases(const ChannelState& state, const std::string& name) {
    // Who may not sign heads has left the channel's first releases at the trackers.
    if (state.current || (state.history.sequence == 0 && !state.history.releases.empty())) return;
    throw Error(ExitCode::kUsage, name, "has no current release",
                "publish one with 'shoal publish --staged'; if a new root dropped the current release, first "
                "choose another with 'shoal rollback'");
}

/// A rollout that was interrupted goes on: no host that has switched is to go back for it.
std::size_t first_wave(const std::vector<channel::Wave>& waves, const std::optional<channel::Wave>& reached) {
    if (!reached) return waves.size() - 1;
    std::size_t first = 0;
    for (std::size_t i = 1; i < waves.size(); ++i)
        if (reached->share == channel::kBuckets ||
            (waves[i].share <= reached->share && std::ranges::includes(reached->labels, waves[i].labels)))
            first = i;
    return first;
}

/// A label that was misspelt must not let a release pass to the next wave untried.
void require_hosts(const std::vector<HostStatus>& hosts, const channel::Wave& last, const std::string& name,
                   std::int64_t since) {
    for (const std::string& label : last.labels) {
        const bool borne = std::ranges::any_of(hosts, [&](const HostStatus& host) {
            return host.seen_at >= since && std::ranges::count(host.labels, label) > 0;
        });
        if (!borne)
            throw Error(ExitCode::kUsage, "label " + label, "no host that follows the channel has it",
                        "'shoal channel hosts' shows their labels");
    }
    if (progress_of(hosts, last, name, {0, {}}, 0, since).hosts == 0)
        throw Error(ExitCode::kUsage, name, "no host follows it", "run 'shoal follow' on the hosts");
}

}  // namespace

void roll_out(const ChannelControl& control, const RolloutOptions& options, const WaitCalls& calls,
              const StopSignal& stop) {
    const std::string& name = control.root().name;
    FleetWait wait(control, options, calls, "rollout");
    const std::vector<channel::Wave> asked =
        options.staged ? std::vector<channel::Wave>(1) : parse_waves(options.waves);
    const ChannelState state = read_state(control, stop, calls.warn);
    require_releases(state, name);
    const ChangeStep step = plan_change(state, {channel::Change::Action::kRollout, options.release,
                                                options.staged, true, options.retry, std::time(nullptr)});
    const auto torrent = control.torrent_of(step.change.assigned());
    require_hosts(state.hosts, asked.back(), name, wait.since());
    wait.start(step.sends ? state.next_sequence() - 1 : state.current.value().said.head.head.sequence, step);
    if (options.staged) {
        const std::string title = fmt::format("release {}", options.release);
        if (step.wave) wait.expect(title, *step.wave);  // no host that has switched is to go back
        if (step.sends) wait.send_head(torrent);
        wait.expect(title, {});
        wait.until_ready();
        return wait.report_result();
    }
    std::vector<channel::Wave> waves = widen_to_hosts(asked, state.hosts, name);
    for (std::size_t i = first_wave(waves, step.wave); i < waves.size(); ++i) {
        const std::string title = fmt::format("wave {} of {}", i + 1, waves.size());
        wait.expect(title, waves[i]);
        if (step.sends) wait.send_head(torrent);
        calls.on_event(
            {"wave",
             fmt::format("{}: release {} for {}{}", title, options.release, describe_wave(waves[i]),
                         waves[i] == asked[i] ? "" : ", which is the smallest share with a host"),
             {{"wave", i + 1}, {"of", waves.size()}}});
        wait.until_ready();
        if (step.decides && (i + 1 < waves.size() || options.soak.count() > 0)) wait.soak(options.soak);
        if (i + 1 < waves.size()) waves[i + 1].share = std::max(waves[i + 1].share, wait.share());
    }
    wait.finish();
    wait.report_result();
    wait.report(
        {"done",
         fmt::format("{} release {} is everywhere{}", name, options.release, except_on(wait.result())),
         {}});
}

}  // namespace shoal::client
