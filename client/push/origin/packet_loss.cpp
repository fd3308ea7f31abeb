#include "client/push/origin/packet_loss.hpp"

#include <algorithm>

namespace shoal::client::push {

void PacketLoss::add_addresses(std::size_t host, const Ready& ready) {
    for (const Endpoint& endpoint : ready.addresses) addresses_[host].push_back(endpoint.address);
}

void PacketLoss::examine(std::vector<HostStatus>& hosts, Clock::time_point now) {
    constexpr std::chrono::seconds kStalledAfter{3};
    if (now < next_examination_) return;
    next_examination_ = now + std::chrono::seconds(1);
    std::vector<std::size_t> stalled;
    for (std::size_t host = 0; host < hosts.size(); ++host) {
        const HostStatus& status = hosts[host];
        if (status.state >= HostState::kConnected && !status.finished() &&
            now - status.progressed >= kStalledAfter)
            stalled.push_back(host);
    }
    if (stalled.empty()) return;
    std::vector<TcpHealth> lossy = tcp_connections();
    std::erase_if(lossy, [](const TcpHealth& connection) { return !connection.loses_large_packets(); });
    if (lossy.empty()) return;
    look_up_addresses(stalled);
    for (const std::size_t host : stalled)
        for (const TcpHealth& connection : lossy)
            if (std::ranges::count(addresses_[host], connection.remote.address) > 0)
                hosts[host].lossy_connection = connection;
}

/// A host reports its own addresses only after it has received the manifest.
void PacketLoss::look_up_addresses(const std::vector<std::size_t>& hosts) {
    constexpr int kMaxLookups = 32;  // in one call, because each runs ssh
    if (options_.launcher.program != "ssh") return;
    for (auto& [host, lookup] : lookups_)
        for (const IpAddress& address : lookup.take().value_or(std::vector<IpAddress>()))
            addresses_[host].push_back(address);
    int started = 0;
    for (const std::size_t host : hosts) {
        if (!addresses_[host].empty() || lookups_.contains(host)) continue;
        lookups_[host].start([this, host] { return options_.launcher.ssh_addresses(options_.hosts[host]); },
                             wake_);
        if (++started == kMaxLookups) return;
    }
}

}  // namespace shoal::client::push
