#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

namespace shoal::client {

/// What the kernel knows about the sending side of a TCP connection.
struct TcpState {
    std::chrono::microseconds round_trip;  ///< the moving average
    /// The round trip of the last packet, to within a tick of the kernel, if that is known and shorter.
    /// Otherwise the average.
    std::chrono::microseconds recent_round_trip;
    std::chrono::microseconds min_round_trip;
    std::uint64_t window_bytes;
    std::uint64_t acknowledged_bytes;
    bool is_sending;  ///< some data is not acknowledged yet
};

std::optional<TcpState> tcp_state(int socket);

}  // namespace shoal::client
