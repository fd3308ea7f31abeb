#include "client/session/transport/plain_handshake.hpp"

#include <libtorrent/error_code.hpp>
#include <libtorrent/span.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <utility>

#include "client/session/internals/peer_list.hpp"
#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

/// Of one connection, until the peer has answered the plain handshake.
class PlainDial : public lt::peer_plugin {
  public:
    explicit PlainDial(lt::peer_connection_handle connection) : connection_(std::move(connection)) {}

    void on_connected() override { connected_ = true; }
    bool on_handshake(lt::span<const char>) override { return false; }  // libtorrent lets go of it then

    void on_disconnect(const lt::error_code& why) override {
        if (connected_ && is_hang_up(why)) internals::reconnect_encrypted(connection_);
    }

  private:
    lt::peer_connection_handle connection_;
    bool connected_ = false;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> PlainHandshake::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent || !connection.is_outgoing()) return nullptr;
    if (!internals::begin_with_plain_handshake(connection, always_)) return nullptr;
    return std::make_shared<PlainDial>(connection);
}

}  // namespace shoal::client
