#include "client/session/transport/crossed_connections.hpp"

#include <cstdint>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/peer_info.hpp>
#include <utility>

#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;

class CrossedConnections::Outgoing : public lt::peer_plugin {
  public:
    Outgoing(const lt::peer_connection_handle& connection, std::shared_ptr<CrossedConnections> torrent)
        : peer_(connection.remote()), torrent_(std::move(torrent)) {
        torrent_->outgoing_.insert_or_assign(peer_, connection);
    }

    void on_disconnect(const lt::error_code&) override { torrent_->outgoing_.erase(peer_); }

  private:
    const lt::tcp::endpoint peer_;
    const std::shared_ptr<CrossedConnections> torrent_;
};

class CrossedConnections::Incoming : public lt::peer_plugin {
  public:
    Incoming(lt::peer_connection_handle connection, std::shared_ptr<CrossedConnections> torrent)
        : connection_(std::move(connection)), torrent_(std::move(torrent)) {}

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        const lt::tcp::endpoint peer(connection_.remote().address(),
                                     static_cast<std::uint16_t>(handshake.dict_find_int_value("p")));
        if (!connection_.is_disconnecting() && connection_.local_endpoint() < peer)
            torrent_->close_unused_connection(peer);
        return true;
    }

  private:
    const lt::peer_connection_handle connection_;
    const std::shared_ptr<CrossedConnections> torrent_;
};

std::shared_ptr<lt::peer_plugin> CrossedConnections::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    if (connection.is_outgoing()) return std::make_shared<Outgoing>(connection, shared_from_this());
    return std::make_shared<Incoming>(connection, shared_from_this());
}

void CrossedConnections::close_unused_connection(const lt::tcp::endpoint& peer) {
    const auto found = outgoing_.find(peer);
    if (found == outgoing_.end() || found->second.native_handle() == nullptr) return;
    // If it has carried content, the peer has accepted it and will not close it as a duplicate.
    lt::peer_info info;
    found->second.get_peer_info(info);
    if (info.total_download == 0 && info.total_upload == 0)
        hang_up(found->second, lt::errors::duplicate_peer_id);
}

}  // namespace shoal::client
