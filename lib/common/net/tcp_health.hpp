#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "common/net/ip_address.hpp"

namespace shoal {

/// What the kernel reports about an established TCP connection.
struct TcpHealth {
    Endpoint remote{};
    unsigned mtu = 0;                          ///< the largest packet that this end sends, in bytes
    std::chrono::milliseconds since_data{};    ///< since new data last arrived
    unsigned timeouts = 0;                     ///< of the oldest unacknowledged segment
    std::chrono::milliseconds next_timeout{};  ///< it doubles with each of them
    unsigned queued_bytes = 0;                 ///< not yet sent, or not yet acknowledged

    /// Whether a large segment is lost again and again, although new data keeps arriving. The other end would
    /// stop sending if it did not receive this end's small acknowledgements.
    [[nodiscard]] bool loses_large_packets() const;
};

/// Returns nothing if the socket is not an established TCP connection.
std::optional<TcpHealth> tcp_health(int socket);

/// Returns the connections of all processes in this network namespace, or none if the kernel lacks
/// sock_diag(7).
std::vector<TcpHealth> tcp_connections();

}  // namespace shoal
