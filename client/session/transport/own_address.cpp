#include "client/session/transport/own_address.hpp"

#include <algorithm>
#include <cstdint>
#include <libtorrent/address.hpp>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/socket.hpp>
#include <utility>
#include <vector>

#include "client/session/wire/connection.hpp"

namespace shoal::client {
namespace lt = libtorrent;

class OwnAddress::Dials : public lt::torrent_plugin {
  public:
    /// Forgets the address's previous port, which may now belong to another program.
    void listens(const lt::tcp::endpoint& at) {
        std::erase_if(listening_,
                      [&](const lt::tcp::endpoint& old) { return old.address() == at.address(); });
        listening_.push_back(at);
    }

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& connection) override {
        const bool dials = connection.type() == lt::connection_type::bittorrent && connection.is_outgoing();
        if (!dials || !is_own_port(connection.remote().port())) return nullptr;
        return std::make_shared<Dial>(connection, *this);
    }

  private:
    class Dial : public lt::peer_plugin {
      public:
        Dial(lt::peer_connection_handle connection, const Dials& dials)
            : connection_(std::move(connection)), dials_(dials) {}

        void on_connected() override {
            // libtorrent bans it from the torrent then.
            if (dials_.is_own(connection_.remote(), connection_.local_endpoint().address()))
                hang_up(connection_, lt::errors::self_connection);
        }

      private:
        lt::peer_connection_handle connection_;
        const Dials& dials_;
    };

    [[nodiscard]] bool is_own_port(std::uint16_t port) const {
        return std::any_of(listening_.begin(), listening_.end(),
                           [port](const lt::tcp::endpoint& own) { return own.port() == port; });
    }
    /// @param from  the address of the connection's own end
    [[nodiscard]] bool is_own(const lt::tcp::endpoint& remote, const lt::address& from) const {
        return std::any_of(listening_.begin(), listening_.end(), [&](const lt::tcp::endpoint& own) {
            const bool here = own.address() == remote.address() ||
                              (own.address().is_unspecified() && from == remote.address());
            // The same port number of the other address family may belong to another program.
            return here && own.protocol() == remote.protocol() && own.port() == remote.port();
        });
    }

    std::vector<lt::tcp::endpoint> listening_;
};

OwnAddress::OwnAddress() : dials_(std::make_shared<Dials>()) {}

void OwnAddress::on_alert(const lt::alert* alert) {
    const auto* const listening = lt::alert_cast<lt::listen_succeeded_alert>(alert);
    if (listening != nullptr && (listening->socket_type == lt::socket_type_t::tcp ||
                                 listening->socket_type == lt::socket_type_t::tcp_ssl))
        dials_->listens({listening->address, static_cast<std::uint16_t>(listening->port)});
}

std::shared_ptr<lt::torrent_plugin> OwnAddress::new_torrent(const lt::torrent_handle&, lt::client_data_t) {
    return dials_;
}

}  // namespace shoal::client
