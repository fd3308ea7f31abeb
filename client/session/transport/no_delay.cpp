#include "client/session/transport/no_delay.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>

#include "client/session/internals/connection_state.hpp"
#include "client/session/internals/send_hold.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class TcpPeer : public lt::peer_plugin, public std::enable_shared_from_this<TcpPeer> {
  public:
    explicit TcpPeer(const lt::peer_connection_handle& connection)
        : connection_(connection), answers_(connection) {}

    /// Only for a socket that dials. With TLS, the handshake is not its first write, and would be delayed.
    void on_connected() override { disable_nagle(); }

    bool on_handshake(lt::span<const char>) override {
        if (!connection_.is_outgoing()) disable_nagle();
        return true;
    }

    bool on_request(const lt::peer_request&) override {
        lt::tcp::socket* const socket = internals::tcp_socket(connection_);
        if (socket == nullptr || !answers_.hold()) return false;
        // Blocks that are in memory are posted to this thread after this call. The second post comes behind
        // them, and does not wait for a block that has to come from the disk.
        const auto thread = socket->get_executor();
        boost::asio::post(thread, [thread, self = shared_from_this()] {
            boost::asio::post(thread, [self] { self->answers_.release(); });
        });
        return false;
    }

  private:
    void disable_nagle() const {
        lt::error_code failed;  // where the peer has hung up: nothing is sent then
        if (lt::tcp::socket* const socket = internals::tcp_socket(connection_))
            socket->set_option(boost::asio::ip::tcp::no_delay(true), failed);
    }

    lt::peer_connection_handle connection_;
    SendHold answers_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> NoDelay::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent || internals::tcp_socket(connection) == nullptr)
        return nullptr;
    return std::make_shared<TcpPeer>(connection);
}

}  // namespace shoal::client
