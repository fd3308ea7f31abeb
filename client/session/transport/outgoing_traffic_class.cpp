#include "client/session/transport/outgoing_traffic_class.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include "client/session/internals/connection_state.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class MarkedConnection : public lt::peer_plugin {
  public:
    MarkedConnection(lt::peer_connection_handle connection, int traffic_class)
        : connection_(std::move(connection)), traffic_class_(traffic_class) {}

    void on_connected() override {
        lt::tcp::socket* const socket = internals::tcp_socket(connection_);
        if (socket == nullptr) return;
        const bool is_v6 = connection_.remote().address().is_v6();
        ::setsockopt(socket->native_handle(), is_v6 ? IPPROTO_IPV6 : IPPROTO_IP, is_v6 ? IPV6_TCLASS : IP_TOS,
                     &traffic_class_, sizeof traffic_class_);
    }

  private:
    lt::peer_connection_handle connection_;
    int traffic_class_;
};

}  // namespace

std::shared_ptr<lt::peer_plugin> OutgoingTrafficClass::new_connection(
    const lt::peer_connection_handle& connection) {
    return connection.is_outgoing() ? std::make_shared<MarkedConnection>(connection, traffic_class_)
                                    : nullptr;
}

}  // namespace shoal::client
