#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "client/swarm/torrent_status.hpp"
#include "common/net/ip_network.hpp"

namespace shoal::client {

/// Records the peers that torrents find outside the networks of --peers-from, which libtorrent drops
/// silently. For the network thread.
class RefusedPeers : public libtorrent::plugin, public std::enable_shared_from_this<RefusedPeers> {
  public:
    explicit RefusedPeers(std::vector<IpNetwork> allowed) : allowed_(std::move(allowed)) {}

    void add_to(TorrentStatus& status, const libtorrent::torrent_handle& torrent) const;

    libtorrent::feature_flags_t implemented_features() override { return alert_feature; }
    void added(const libtorrent::session_handle& session) override { session_ = session; }
    std::shared_ptr<libtorrent::torrent_plugin> new_torrent(const libtorrent::torrent_handle& torrent,
                                                            libtorrent::client_data_t) override;
    void on_alert(const libtorrent::alert* alert) override;

  private:
    class Watcher;

    void record(const libtorrent::torrent_handle& torrent, const Endpoint& peer);

    const std::vector<IpNetwork> allowed_;
    libtorrent::session_handle session_;
    std::map<libtorrent::torrent_handle, std::set<Endpoint>> refused_;
};

}  // namespace shoal::client
