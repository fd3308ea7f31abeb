#pragma once

#include <chrono>
#include <cstdint>

#include "common/base/time_of_day.hpp"

namespace shoal {

/// The clock for timeouts in whole seconds. It starts at the time of day, in seconds since 1970, and does not
/// jump when the machine's clock is set. Its values mean nothing to another process.
inline std::int64_t steady_seconds() {
    using std::chrono::steady_clock;
    static const auto kBoot = time_of_day().time_since_epoch() - steady_clock::now().time_since_epoch();
    return std::chrono::floor<std::chrono::seconds>(kBoot + steady_clock::now().time_since_epoch()).count();
}

}  // namespace shoal
