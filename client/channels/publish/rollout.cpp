#include "client/channels/publish/rollout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "client/channels/publish/channel_state.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

/// Where a rollout begins.
struct RolloutStart {
    channel::ReleaseName release;
    std::optional<channel::ReleaseName> previous;  ///< none: it is the first one
    std::optional<channel::Wave> reached;          ///< by an earlier command
};

RolloutStart find_start(const ChannelState& state, const std::string& name, const RolloutOptions& options) {
    const ChannelTrackers::History& history = state.history;
    // Who may not sign heads has left the channel's first releases at the trackers.
    const bool first = !state.current && history.sequence == 0 && !history.releases.empty();
    if (!state.current && !first)
        throw Error(
            ExitCode::kUsage, name, "has no current release",
            "publish one with 'shoal publish --staged'; if a new root dropped the current release, first "
            "choose another with 'shoal rollback'");
    const std::string what = fmt::format("release {}", options.release);
    const auto kept = std::ranges::find(history.releases, options.release, &channel::ReleaseName::number);
    if (kept == history.releases.end())
        throw Error(ExitCode::kUsage, what, "the trackers do not have it",
                    "'shoal channel status' lists their releases");
    RolloutStart start{*kept, {}, {}};
    if (first) return start;
    const channel::Head& head = state.current->said.head.head;
    if (start.release == head.newest()) start.reached = head.wave;
    start.previous = start.reached ? start.reached->others : state.current->everybodys();
    if (start.release == start.previous)
        throw Error(ExitCode::kUsage, what, "is already fully rolled out",
                    "publish the next release with --staged");
    const bool has_begun = start.reached && !channel::is_for_nobody(*start.reached);
    if (const auto in_use = state.release_in_use(); !has_begun && !options.staged && in_use != start.release)
        start.previous = in_use;
    return start;
}

/// A rollout that was interrupted goes on: no host that has switched is to go back for it.
std::size_t first_wave(const std::vector<channel::Wave>& waves, const std::optional<channel::Wave>& reached) {
    std::size_t first = 0;
    for (std::size_t i = 1; reached && i < waves.size(); ++i)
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

std::string describe_wave(const channel::Wave& wave) {
    if (wave.share == channel::kBuckets) return "everybody";
    std::string words;
    for (const std::string& label : wave.labels)
        words += fmt::format("{}label {}", words.empty() ? "" : ", ", label);
    if (wave.share > 0)
        words += fmt::format("{}{:g} %", words.empty() ? "" : ", ",
                             100.0 * static_cast<double>(wave.share) / channel::kBuckets);
    return words;
}

}  // namespace

void roll_out(const ChannelControl& control, const RolloutOptions& options, const WaitCalls& calls,
              const StopSignal& stop) {
    const std::string& name = control.root().name;
    FleetWait wait(control, options, calls, "rollout");
    const std::vector<channel::Wave> asked =
        options.staged ? std::vector<channel::Wave>(1) : parse_waves(options.waves);
    const ChannelState state = read_state(control, stop, calls.warn);
    const RolloutStart start = find_start(state, name, options);
    const auto torrent = control.torrent_of(start.release);
    require_hosts(state.hosts, asked.back(), name, wait.since());
    if (options.staged) {
        // Whoever has switched to it already is not to go back for this.
        const bool sends = !start.reached || channel::is_for_nobody(*start.reached);
        wait.start(sends ? state.next_sequence() - 1 : state.current.value().said.head.head.sequence,
                   start.release, start.previous);
        wait.expect(fmt::format("release {}", options.release), {});
        if (sends) wait.send_head(torrent);
        wait.until_ready();
        return;
    }
    const std::vector<channel::Wave> waves = widen_to_hosts(asked, state.hosts, name);
    wait.start(state.next_sequence() - 1, start.release, start.previous);
    std::size_t failed = 0;
    for (std::size_t i = first_wave(waves, start.reached); i < waves.size(); ++i) {
        const std::string title = fmt::format("wave {} of {}", i + 1, waves.size());
        wait.expect(title, waves[i]);
        wait.send_head(torrent);
        calls.on_event(
            {"wave",
             fmt::format("{}: release {} for {}{}", title, options.release, describe_wave(waves[i]),
                         waves[i] == asked[i] ? "" : ", which is the smallest share with a host"),
             {{"wave", i + 1}, {"of", waves.size()}}});
        failed = wait.until_ready();
        if (i + 1 < waves.size() || options.soak.count() > 0) failed = wait.soak(options.soak);
    }
    calls.on_event({"done",
                    fmt::format("{} release {} is everywhere{}", name, options.release,
                                failed == 0 ? "" : " except on " + count_of(failed, "failed host")),
                    {}});
}

}  // namespace shoal::client
