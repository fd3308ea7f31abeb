#include "client/session/fanout/receive_buffer.hpp"

// The C library's tcp_info lacks the shortest round trip. Its header and this one cannot be in one unit.
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdint>

namespace shoal::client {

void limit_receive_buffer(int socket) {
    // Even the 208 KiB that Linux allows by default carry 10 Gbit/s at this round trip.
    constexpr std::uint32_t kMaxMicroseconds = 150;
    constexpr int kBytes = 256 << 10;
    tcp_info info{};
    socklen_t size = sizeof info;
    if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 && info.tcpi_min_rtt <= kMaxMicroseconds)
        setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kBytes, sizeof kBytes);
}

}  // namespace shoal::client
