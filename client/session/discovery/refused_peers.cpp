#include "client/session/discovery/refused_peers.hpp"

#include <algorithm>
#include <libtorrent/alert_types.hpp>

#include "client/session/wire/endpoint.hpp"
#include "common/net/interface_addresses.hpp"
#include "common/net/ip_networks.hpp"

namespace shoal::client {
namespace lt = libtorrent;

class RefusedPeers::Watcher : public lt::torrent_plugin {
  public:
    Watcher(std::shared_ptr<RefusedPeers> owner, lt::torrent_handle torrent)
        : owner_(std::move(owner)), torrent_(std::move(torrent)) {}

    void on_add_peer(const lt::tcp::endpoint& peer, lt::peer_source_flags_t,
                     lt::add_peer_flags_t flags) override {
        if (flags & filtered) owner_->record(torrent_, from_libtorrent(peer.address(), peer.port()));
    }

  private:
    std::shared_ptr<RefusedPeers> owner_;
    lt::torrent_handle torrent_;
};

void RefusedPeers::add_to(TorrentStatus& status, const lt::torrent_handle& torrent) const {
    const auto found = refused_.find(torrent);
    if (found == refused_.end()) return;
    status.peers_refused = static_cast<int>(found->second.size());
    status.peers_known += status.peers_refused;
    status.refused_peer = *found->second.begin();
}

std::shared_ptr<lt::torrent_plugin> RefusedPeers::new_torrent(const lt::torrent_handle& torrent,
                                                              lt::client_data_t) {
    return allowed_.empty() ? nullptr : std::make_shared<Watcher>(shared_from_this(), torrent);
}

void RefusedPeers::on_alert(const lt::alert* alert) {
    if (const auto* const removed = lt::alert_cast<lt::torrent_removed_alert>(alert))
        refused_.erase(removed->handle);
}

void RefusedPeers::record(const lt::torrent_handle& torrent, const Endpoint& peer) {
    // libtorrent also filters peers for other reasons, and some trackers list the host that asks.
    if (any_contains(allowed_, peer.address)) return;
    if (peer.port == session_.listen_port() && source_address_for(peer.address) == peer.address) return;
    std::set<Endpoint>& peers = refused_[torrent];
    if (std::ssize(peers) < TorrentStatus::kMaxPeersRefused) peers.insert(peer);
}

}  // namespace shoal::client
