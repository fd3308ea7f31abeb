#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "client/portable/tcp_sockets.hpp"
#include "client/push/launch/host_connection.hpp"
#include "client/push/protocol/tunnel_end.hpp"
#include "common/posix/poller.hpp"

namespace shoal::client::push {

/// Carries the origin's peer connections through the launchers, to hosts that it cannot reach otherwise.
///
/// The origin's session connects to a loopback address that stands for the host. The agent then connects to
/// its own session from the same source address and port, so that both sessions agree on the end that the
/// proof of membership names. The bytes are opaque.
class Tunnels {
  public:
    /// Both sessions must admit peers from it.
    static IpNetwork network();

    /// The poller reports `owner` when step() has work. `connections` outlives this.
    Tunnels(const HostConnections& connections, Poller& poller, std::size_t owner);

    /// The host has a current agent, which accepts peers on this port.
    void join(std::size_t host, std::uint16_t port) { tunnels_[host].port = port; }
    /// Returns the address to which the session should connect, unless the host has a tunnel or has not
    /// joined.
    std::vector<Endpoint> offer(std::size_t host);
    void handle(std::size_t host, const TunnelData& data);
    void left(std::size_t host) { tunnels_.erase(host); }
    void step();
    void close() { tunnels_.clear(); }

  private:
    struct Tunnel {
        std::uint16_t port = 0;  ///< on the host
        Endpoint entrance;
        TcpListener listener;  ///< until the session has connected
        std::optional<TunnelEnd> end;
    };

    void accept(std::size_t host, Tunnel& tunnel);
    void forward(std::size_t host, Tunnel& tunnel);

    const HostConnections& connections_;
    Poller sockets_;
    std::map<std::size_t, Tunnel> tunnels_;
    std::uint32_t offers_ = 0;
    std::uint64_t last_id_ = 0;
};

}  // namespace shoal::client::push
