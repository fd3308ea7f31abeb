#include "client/session/fanout/receive_window.hpp"

// The C library's tcp_info lacks the shortest round trip. Its header and this one cannot be in one unit.
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <optional>

#include "client/policy/wanted_pieces.hpp"

namespace shoal::client {
namespace {

constexpr std::uint32_t kNearMicroseconds = 1000;
/// With fewer in flight a sender waits for delayed acknowledgements, and notices no loss before a timeout.
constexpr std::uint32_t kFewestSegments = 4;

std::optional<tcp_info> info_of(int socket) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return std::nullopt;
    return info;
}

/// The smallest window that the connection can work with; 0 where its peer is not near.
std::uint32_t smallest_window(int socket) {
    const auto info = info_of(socket);
    return info && info->tcpi_min_rtt <= kNearMicroseconds ? kFewestSegments * info->tcpi_advmss : 0;
}

}  // namespace

void limit_receive_buffer(int socket) {
    // Even the 208 KiB that Linux allows by default carry 10 Gbit/s at this round trip.
    constexpr std::uint32_t kMaxMicroseconds = 150;
    constexpr int kBytes = 256 << 10;
    const auto info = info_of(socket);
    if (info && info->tcpi_min_rtt <= kMaxMicroseconds)
        setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &kBytes, sizeof kBytes);
}

void ReceiveWindow::asks(int socket, std::uint32_t depth, std::size_t suppliers) {
    if (requests_left_ > 1) {
        --requests_left_;
        return;
    }
    // The kernel puts its own limit back whenever it enlarges the socket's buffer.
    requests_left_ = depth;
    if (smallest_ == 0 && suppliers > 1) smallest_ = smallest_window(socket);
    if (smallest_ == 0) return;
    const std::size_t share =
        std::size_t{depth} * policy::WantedPieces::kBlock / std::max<std::size_t>(suppliers, 1);
    const int bytes = static_cast<int>(std::max<std::size_t>(share, smallest_));
    setsockopt(socket, IPPROTO_TCP, TCP_WINDOW_CLAMP, &bytes, sizeof bytes);
}

}  // namespace shoal::client
