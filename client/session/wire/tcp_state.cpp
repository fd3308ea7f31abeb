#include "client/session/wire/tcp_state.hpp"

// This header and the C library's, which Asio includes, cannot be in one unit.
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>

namespace shoal::client {

std::optional<TcpState> tcp_state(int socket) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 || info.tcpi_rtt == 0)
        return std::nullopt;
    const std::chrono::microseconds average(info.tcpi_rtt);
    const std::chrono::microseconds last =
        info.tcpi_unacked == 0 && info.tcpi_last_data_sent >= info.tcpi_last_ack_recv
            ? std::chrono::milliseconds(info.tcpi_last_data_sent - info.tcpi_last_ack_recv)
            : average;
    return TcpState{average,
                    std::min(average, last),
                    std::chrono::microseconds(info.tcpi_min_rtt),
                    std::uint64_t{info.tcpi_snd_cwnd} * info.tcpi_snd_mss,
                    info.tcpi_bytes_acked,
                    info.tcpi_unacked > 0 || info.tcpi_notsent_bytes > 0};
}

void limit_receive_buffer(int socket) {
    // Even the 208 KiB that Linux allows by default carry 10 Gbit/s at this round trip.
    constexpr std::chrono::microseconds kNear{150};
    constexpr int kBytes = 256 << 10;
    if (const auto state = tcp_state(socket); state && state->min_round_trip <= kNear)
        ::setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kBytes, sizeof kBytes);
}

}  // namespace shoal::client
