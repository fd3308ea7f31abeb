#pragma once

#include <chrono>
#include <ctime>

namespace shoal {

/// What the machine's clock says, also after somebody has set it. Code that `shoal` links asks this, and not
/// system_clock or file_clock: there they never jump (client/session/internals/timer_clock.cpp).
inline std::chrono::system_clock::time_point time_of_day() {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    return std::chrono::system_clock::from_time_t(now.tv_sec) +
           std::chrono::duration_cast<std::chrono::system_clock::duration>(
               std::chrono::nanoseconds(now.tv_nsec));
}

}  // namespace shoal
