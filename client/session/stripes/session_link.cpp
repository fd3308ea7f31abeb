#include "client/session/stripes/session_link.hpp"

#include <boost/asio/post.hpp>
#include <libtorrent/alert_types.hpp>
#include <utility>

#include "client/session/internals/unbound_address.hpp"
#include "client/session/wire/endpoint.hpp"
#include "client/session/wire/network_thread.hpp"
#include "common/base/log.hpp"

namespace shoal::client {

void SessionLink::open(lt::session_handle session) {
    const Lock lock(mutex_);
    session_ = std::move(session);
}

void SessionLink::close() {
    open({});
}

void SessionLink::post(Work work) {
    const Lock lock(mutex_);
    if (!session_.is_valid()) return;
    boost::asio::post(session_.get_context(),
                      [session = session_, disk = disk_, work = std::move(work)]() mutable {
                          unless_removed([&] { work(session, **disk); });
                      });
}

std::uint16_t SessionLink::port_at(const lt::address& address) const {
    const Lock lock(mutex_);
    auto found = ports_.find(address);
    if (found == ports_.end())
        found = ports_.find(address.is_v4() ? lt::address(lt::address_v4::any())
                                            : lt::address(lt::address_v6::any()));
    return found == ports_.end() ? 0 : found->second;
}

void SessionLink::on_alert(const lt::alert* alert) {
    if (const auto* const failed = lt::alert_cast<lt::listen_failed_alert>(alert);
        failed != nullptr && failed->op == lt::operation_t::sock_bind) {
        log::warning(
            "cannot listen on an additional port; peers may get only one network thread",
            {{"address", internals::without_alias(from_libtorrent(failed->address, 0).address).to_string()},
             {"port", std::to_string(failed->port)},
             {"why", failed->error.message()}});
    }
    const auto* const listening = lt::alert_cast<lt::listen_succeeded_alert>(alert);
    if (listening == nullptr) return;
    if (listening->socket_type != lt::socket_type_t::tcp &&
        listening->socket_type != lt::socket_type_t::tcp_ssl)
        return;
    const Lock lock(mutex_);
    ports_[listening->address] = static_cast<std::uint16_t>(listening->port);
}

}  // namespace shoal::client
