#include "client/session/interop/utp_window.hpp"

#include <utility>

#include "client/session/internals/utp_socket.hpp"
#include "client/session/wire/client_id.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class UtpPeer : public lt::peer_plugin {
  public:
    UtpPeer(lt::peer_connection_handle connection, int window)
        : connection_(std::move(connection)), window_(window) {}

    /// Before the peer has sent much: a window that shrinks later would drop what is under way. libtorrent
    /// has read the peer id by then, and lets go of a plugin that says no.
    bool on_handshake(lt::span<const char>) override {
        if (is_client(connection_, "TR")) internals::limit_utp_window(connection_, window_);
        return false;
    }

  private:
    lt::peer_connection_handle connection_;
    int window_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> UtpWindow::new_connection(const lt::peer_connection_handle& connection) {
    // A window of nothing would stop the peer for good.
    if (*buffer_ == 0) return nullptr;
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<UtpPeer>(connection, fitting(*buffer_));
}

}  // namespace shoal::client
