#include "client/session/transport/no_delay.hpp"

#include <boost/asio/ip/tcp.hpp>

#include "client/session/internals/connection_state.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class TcpPeer : public lt::peer_plugin {
  public:
    explicit TcpPeer(const lt::peer_connection_handle& connection) : connection_(connection) {}

    /// Only for a socket that dials. With TLS, the handshake is not its first write, and would be delayed.
    void on_connected() override { disable_nagle(); }

    bool on_handshake(lt::span<const char>) override {
        if (!connection_.is_outgoing()) disable_nagle();
        return true;
    }

  private:
    void disable_nagle() const {
        lt::error_code failed;  // where the peer has hung up: nothing is sent then
        if (lt::tcp::socket* const socket = internals::tcp_socket(connection_))
            socket->set_option(boost::asio::ip::tcp::no_delay(true), failed);
    }

    lt::peer_connection_handle connection_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> NoDelay::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent || internals::tcp_socket(connection) == nullptr)
        return nullptr;
    return std::make_shared<TcpPeer>(connection);
}

}  // namespace shoal::client
