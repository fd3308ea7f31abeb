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

/// Gives a connection to a very near peer a small receive buffer. Does nothing for a distant one.
///
/// libtorrent reads all that waits in a socket at once. When the network thread falls behind, that is
/// megabytes: they overflow the processor's cache and need newly allocated memory, which doubles the cost of
/// a byte just when the thread is the limit. With a small buffer the backlog stays with the sender.
void limit_receive_buffer(int socket);

}  // namespace shoal::client
