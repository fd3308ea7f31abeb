#include "client/push/origin/peer_connector.hpp"

#include <utility>

namespace shoal::client::push {

void PeerConnector::join(std::size_t host, const HostStatus& status, const Ready& ready,
                         Clock::time_point now) {
    introductions_.left(host);  // in case it has started over
    ssh_addresses_.erase(host);
    tunnels_.join(host, status.port);
    introduce(host, introductions_.join(host, ready.addresses, origin_.addresses_for(ready),
                                        status.finished(), now, ready.zone));
}

bool PeerConnector::help(std::size_t host, const HostStatus& status, const Progress& progress,
                         Clock::time_point now) {
    Introductions::Help more = introductions_.help(host, progress, status.progressed, now);
    introduce(host, std::move(more.for_host));
    origin_.dial(more.for_origin);
    // A host behind address translation does not know the address at which the origin reaches it.
    if (!more.for_origin.empty() && progress.downloaded == 0 && options_.launcher.program == "ssh")
        ssh_addresses_[host].start(
            [this, host] { return options_.launcher.ssh_addresses(options_.hosts[host]); }, wake_);
    if (introductions_.is_with_origin(host) && status.needs_tunnel(has_tunnel_, now))
        origin_.dial(tunnels_.offer(host));
    return progress.seeds == 0 ? introductions_.origin_is_full() : status.tunnelled || progress.peers == 1;
}

void PeerConnector::handle(std::size_t host, HostStatus& status, const TunnelData& data) {
    if (!data.bytes.empty() && !status.finished()) has_tunnel_ = status.tunnelled = true;
    tunnels_.handle(host, data);
}

void PeerConnector::left(std::size_t host) {
    introductions_.left(host);
    tunnels_.left(host);
}

void PeerConnector::step(bool origin_restarted) {
    tunnels_.step();
    if (origin_restarted) introductions_.origin_restarted();
    origin_.dial(introductions_.next_for_origin());
    for (auto& [host, lookup] : ssh_addresses_)
        if (const auto addresses = lookup.take())
            origin_.dial(introductions_.add_addresses(host, *addresses));
}

void PeerConnector::introduce(std::size_t host, std::vector<Endpoint> peers) {
    if (!peers.empty()) connections_[host]->send(shared_bytes(encode_request(Peers{std::move(peers)})));
}

}  // namespace shoal::client::push
