#include "client/session/transport/plain_handshake.hpp"

#include <boost/asio/error.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_connection.hpp>
#include <libtorrent/span.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_peer.hpp>
#include <utility>

#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

/// libtorrent counts how often it dialled a peer again without a wait, and allows two. So the count is our
/// mark.
constexpr std::uint32_t kPlainWasTried = 1;
constexpr std::uint32_t kBothWereTried = 2;

/// Of one connection, until the peer has answered the plain handshake.
class PlainDial : public lt::peer_plugin {
  public:
    explicit PlainDial(lt::peer_connection_handle connection) : connection_(std::move(connection)) {}

    void on_connected() override { connected_ = true; }
    bool on_handshake(lt::span<const char>) override { return false; }  // libtorrent lets go of it then

    void on_disconnect(const lt::error_code& why) override {
        // The last one where it did so while our handshake was still on its way.
        const bool hung_up = why == boost::asio::error::eof || why == boost::asio::error::connection_reset ||
                             why == boost::asio::error::broken_pipe;
        if (connected_ && hung_up) dial_encrypted();
    }

  private:
    void dial_encrypted() {
        const lt::torrent_handle torrent = connection_.associated_torrent();
        lt::torrent_peer* const peer = torrent.is_valid() ? forget_dial(connection_) : nullptr;
        if (peer == nullptr) return;
        peer->fast_reconnects = kBothWereTried;
        torrent.connect_peer(connection_.remote(), peer->peer_source(), {});
    }

    lt::peer_connection_handle connection_;
    bool connected_ = false;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> PlainHandshake::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing()) return nullptr;
    const auto native = connection.native_handle();
    lt::torrent_peer* const peer = native == nullptr ? nullptr : native->peer_info_struct();
    if (peer == nullptr || peer->fast_reconnects != 0 || (peer->pe_support && !always_)) return nullptr;
    peer->pe_support = false;  // libtorrent turns this over whenever a handshake fails
    peer->fast_reconnects = kPlainWasTried;
    return std::make_shared<PlainDial>(connection);
}

}  // namespace shoal::client
