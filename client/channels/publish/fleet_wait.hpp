#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/channels/publish/change_plan.hpp"
#include "client/channels/publish/publisher.hpp"
#include "common/base/error.hpp"
#include "common/base/steady_seconds.hpp"

namespace shoal::client {

// The exit codes of a wait for the fleet, beside those of common/base/error.hpp.
inline constexpr auto kRolloutStopped = static_cast<ExitCode>(7);
inline constexpr auto kRolloutDeadline = static_cast<ExitCode>(8);

struct WaitLimits {
    std::chrono::milliseconds deadline = std::chrono::hours(1);
    std::string stop_at = "0";          ///< see FailureLimit
    std::string max_unavailable = "0";  ///< the same
    bool retry = false;                 ///< see ChangeRequest

    /// Throws Error (kUsage).
    void validate() const;
};

struct RolloutEvent {
    std::string name;  ///< "wave", "healthy", "fetched", "stopped", "result" or "done"
    std::string text;  ///< the same for people
    std::vector<std::pair<std::string, std::size_t>> counts;
    std::vector<std::string> skipped{};               ///< the names of those hosts
    std::vector<std::string> pinned{};                ///< the same
    std::optional<channel::RolloutRecord> rollout{};  ///< of "result"; none: the trackers have no record

    /// Returns all but the name and the text.
    [[nodiscard]] nlohmann::ordered_json fields() const;
};

struct WaitCalls {
    /// Lets this much time pass, and returns true if a stop is requested.
    using Pause = std::function<bool(std::chrono::milliseconds)>;

    std::function<void(const RolloutEvent&)> on_event;
    Warn warn;
    std::function<void(const std::string&)> progress;  ///< gets a line now and then during a long wait
    Pause pause;
    /// Returns what the origin has sent during this job; empty: unknown. It may throw Error.
    std::function<std::int64_t()> origin_bytes{};
};

/// Waits until a channel's hosts run a release, for `publish`, `rollout` and `rollback`. If too many fail, it
/// returns all hosts to the previous release. Its functions throw Error: kRolloutStopped, kRolloutDeadline,
/// kInterrupted, and kRefused if another head has replaced the one that it waits for.
class FleetWait {
  public:
    /// The deadline runs from here. Throws Error (kUsage) for an invalid limit.
    /// @param command  its name, for advice
    FleetWait(const ChannelControl& control, const WaitLimits& limits, WaitCalls calls, std::string command);

    /// Expects all hosts to switch to the step's release.
    /// @param sequence  of the channel's newest head
    void start(std::int64_t sequence, const ChangeStep& step);
    /// Expects only the hosts of a wave to switch. With a wave for nobody, all hosts only download the
    /// release.
    void expect(std::string title, channel::Wave wave);
    /// Sends the head for the expected wave, and tries again while no tracker can be reached.
    /// @param torrent  of the release
    void send_head(const std::optional<channel::InfoHash>& torrent);

    void until_ready();
    /// The hosts must stay ready for this long. A silent host starts the soak again, and it ends only when
    /// every host has confirmed its health after the last second.
    void soak(std::chrono::milliseconds time);
    /// Checks once, and does not wait for hosts that are not ready.
    void require_no_failure();
    /// Records that the change has succeeded, after its last wait.
    void finish();
    /// Reports the trackers' record of the rollout as the event "result". A wait that fails does so itself.
    void report_result() const;
    /// The share of the expected wave, which is raised if all its hosts leave.
    [[nodiscard]] std::int64_t share() const { return wave_.share; }
    /// The result of the last wait.
    [[nodiscard]] const WaveProgress& result() const { return result_; }
    /// Adds the skipped hosts of that result to an event, and reports it.
    void report(RolloutEvent event) const;

    /// Hosts that were last heard before this time are taken to be switched off. It is fixed, so that a host
    /// that dies during the wait still counts.
    [[nodiscard]] std::int64_t since() const { return since_; }

  private:
    using Clock = std::chrono::steady_clock;

    /// Returns nothing if no tracker answers. Stops if too many hosts have failed.
    std::optional<WaveProgress> poll();
    void follow_later_head();
    /// Raises the share until it has a host again, once the tracker has heard from every host that runs.
    void widen_empty_wave(const std::vector<HostStatus>& hosts);
    /// Shows the progress, and throws at the deadline and for a signal.
    void pause(const std::optional<WaveProgress>& progress);
    void show(const WaveProgress& progress);
    void send(const std::optional<channel::Wave>& wave, const std::optional<channel::InfoHash>& torrent,
              Clock::time_point until);
    void record();
    [[nodiscard]] WaveProgress assess(const std::vector<HostStatus>& hosts) const;
    /// Returns the advice for the error.
    [[nodiscard]] std::string await_return(const WaveProgress& bad);
    [[noreturn]] void stop(const WaveProgress& bad);
    [[nodiscard]] std::optional<channel::InfoHash> torrent_of(
        const std::optional<channel::ReleaseName>& release);
    void warn_once(std::string& last, const std::string& text) const;

    const ChannelControl& control_;
    WaitCalls calls_;
    std::string command_;
    FailureLimit limit_;
    FailureLimit unavailable_;
    Clock::time_point ends_at_;
    Clock::time_point wave_began_ = Clock::now();
    Clock::time_point shown_at_ = Clock::now();
    std::int64_t since_ = steady_seconds() - kSilentHost;
    channel::Change change_;  ///< with the sequence of the newest head
    bool decides_ = false;    ///< see ChangeStep
    /// Read early, while a tracker answers.
    std::map<channel::Sha256, std::optional<channel::InfoHash>> torrents_;
    WaveProgress result_;
    channel::Wave wave_;
    bool has_wave_ = false;  ///< false: `wave_` only stands for all hosts, and is not signed
    std::optional<std::int64_t> empty_since_;  ///< since then, every answer has shown no host in the wave
    std::string title_;
    std::string tracker_warning_;  ///< the last one
    std::string host_warning_;     ///< the same
    std::string skip_warning_;     ///< the same
};

}  // namespace shoal::client
