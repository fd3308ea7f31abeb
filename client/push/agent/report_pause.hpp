#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace shoal::client::push {

/// Returns how much longer than the usual second a downloading host waits before its next report. The origin
/// acknowledges each report with a packet, and those of all hosts are to take a hundredth of its link. The
/// host's own rate stands for that link. A host that receives nothing needs help, and so does not wait.
inline std::chrono::milliseconds report_pause(std::uint64_t hosts, std::uint64_t bytes_per_second,
                                              std::chrono::milliseconds timeout) {
    using namespace std::chrono_literals;
    constexpr std::uint64_t kBytesPerReport = 100 * 66;
    constexpr std::uint64_t kMaxSeconds = 5;
    if (bytes_per_second == 0) return 0ms;
    const std::chrono::seconds pause(std::min(hosts * kBytesPerReport / bytes_per_second, kMaxSeconds));
    return std::min<std::chrono::milliseconds>(pause, timeout / 10);
}

}  // namespace shoal::client::push
