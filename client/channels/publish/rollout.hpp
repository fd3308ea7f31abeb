#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "client/channels/publish/fleet_wait.hpp"
#include "common/posix/stop_signal.hpp"

namespace shoal::client {

struct RolloutOptions : WaitLimits {
    std::int64_t release = 0;
    std::string waves = "100%";         ///< see parse_waves()
    std::chrono::milliseconds soak{0};  ///< after each wave
    bool staged = false;                ///< hosts only fetch the release
};

/// Switches the followers to a release, wave by wave, and continues a rollout that was interrupted. If too
/// many hosts fail, all go back. Throws Error.
void roll_out(const ChannelControl& control, const RolloutOptions& options, const WaitCalls& calls,
              const StopSignal& stop);

}  // namespace shoal::client
