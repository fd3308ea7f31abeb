#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "client/channels/publish/publisher.hpp"
#include "common/base/error.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

// The exit codes of a rollout, beside those of common/base/error.hpp.
inline constexpr auto kRolloutStopped = static_cast<ExitCode>(7);
inline constexpr auto kRolloutDeadline = static_cast<ExitCode>(8);

struct RolloutOptions {
    std::int64_t release = 0;
    std::string waves = "100%";         ///< see parse_waves()
    std::chrono::milliseconds soak{0};  ///< after each wave
    std::chrono::milliseconds deadline = std::chrono::hours(1);
    std::string stop_at = "0";  ///< see FailureLimit
    bool staged = false;        ///< hosts only fetch the release
};

struct RolloutEvent {
    std::string name;  ///< "wave", "healthy", "fetched", "stopped" or "done"
    std::string text;  ///< the same for people
    std::vector<std::pair<std::string, std::size_t>> counts;
};

/// Switches the followers to a release, wave by wave, and continues a rollout that was interrupted. If too
/// many hosts fail, all go back. Throws Error.
void roll_out(const ChannelControl& control, const RolloutOptions& options,
              const std::function<void(const RolloutEvent&)>& on_event, const Warn& warn,
              const StopSignal& stop);

}  // namespace shoal::client
