#include "client/push/peers/tunnels.hpp"

#include <utility>

#include "client/portable/frames.hpp"
#include "common/net/socket_address.hpp"

namespace shoal::client::push {

IpNetwork Tunnels::network() {
    return {IpAddress::v4({127, 0, 0, 0}), 8};
}

Tunnels::Tunnels(const HostConnections& connections, Poller& poller, std::size_t owner)
    : connections_(connections) {
    poller.add(sockets_.file_descriptor(), owner);
}

std::vector<Endpoint> Tunnels::offer(std::size_t host) {
    const auto found = tunnels_.find(host);
    if (found == tunnels_.end() || found->second.end) return {};
    Tunnel& tunnel = found->second;
    if (tunnel.listener.socket.get() < 0) {
        // Each gets a new address, because a session may allow one peer per address, and waits before it
        // reconnects.
        ++offers_;
        const IpAddress address = IpAddress::v4(
            {127, 83, static_cast<std::uint8_t>(offers_ >> 8), static_cast<std::uint8_t>(offers_)});
        tunnel.listener = listen_on_free_port(address.to_string());
        if (tunnel.listener.socket.get() < 0) return {};  // the host's next report repeats the offer
        tunnel.entrance = {address, tunnel.listener.port};
        sockets_.add(tunnel.listener.socket.get(), host, Poller::Trigger::kChange);
    }
    return {tunnel.entrance};
}

void Tunnels::handle(std::size_t host, const TunnelData& data) {
    const auto found = tunnels_.find(host);
    if (found == tunnels_.end() || !found->second.end) return;
    found->second.end->receive(data);
    forward(host, found->second);
}

void Tunnels::step() {
    if (offers_ == 0) return;
    for (const std::size_t host : sockets_.ready())
        if (const auto found = tunnels_.find(host); found != tunnels_.end())
            found->second.end ? forward(host, found->second) : accept(host, found->second);
}

void Tunnels::accept(std::size_t host, Tunnel& tunnel) {
    FileDescriptor socket = accept_connection(tunnel.listener);
    tunnel.listener.socket.close();
    sockaddr_storage source{};
    socklen_t size = sizeof(source);
    if (::getpeername(socket.get(), reinterpret_cast<sockaddr*>(&source), &size) != 0) return;
    sockets_.add(socket.get(), host, Poller::Trigger::kChange);
    tunnel.end.emplace(++last_id_, std::move(socket));
    connections_[host]->send(
        shared_bytes(encode_request(OpenTunnel{last_id_, to_endpoint(source), tunnel.port})));
}

void Tunnels::forward(std::size_t host, Tunnel& tunnel) {
    HostConnection& connection = *connections_[host];
    while (std::optional<TunnelData> data = tunnel.end->next()) {
        if (!data->bytes.empty())
            connection.send(
                shared_bytes(encode_frame({Frame::Kind::kTunnel, data->id, std::exchange(data->bytes, {})})));
        if (data->acknowledged > 0 || data->closed) connection.send(shared_bytes(encode_request(*data)));
    }
    if (tunnel.end->closed()) tunnel.end.reset();
}

}  // namespace shoal::client::push
