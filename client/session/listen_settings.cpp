#include "client/session/listen_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>

#include <algorithm>
#include <string>

#include "client/session/internals/unbound_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client {
namespace {

bool kernel_has_ipv6() {
    return FileDescriptor(::socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0)).get() >= 0;
}

/// A socket that is bound to `lo` would be reachable from this machine only.
bool is_routed_on_loopback(const IpAddress& address, const std::vector<InterfaceAddress>& addresses) {
    const auto own = std::ranges::find(addresses, address, &InterfaceAddress::address);
    return !address.is_loopback() && own != addresses.end() &&
           (own->interface == "lo" || own->interface.starts_with("lo:"));
}

/// Returns the addresses to give to libtorrent for one that the profile names.
std::vector<IpAddress> addresses_to_bind(const IpAddress& asked, const SessionProfile& profile,
                                         const std::vector<InterfaceAddress>& addresses) {
    if (is_routed_on_loopback(asked, addresses)) return {internals::unbound_alias(asked)};
    if (!asked.is_unspecified() || network_profile(profile.network).public_dht) return {asked};
    if (asked.is_v6() && !kernel_has_ipv6()) return {};
    if (!profile.socket_for_each_address) return {internals::unbound_alias(asked)};
    std::vector<IpAddress> each;
    for (const InterfaceAddress& own : addresses)
        if (own.address.is_v6() == asked.is_v6() && !is_link_local(own.address))
            each.push_back(internals::unbound_alias(own.address));
    return each;
}

}  // namespace

void set_listening(libtorrent::settings_pack& settings, const SessionProfile& profile,
                   const std::vector<InterfaceAddress>& addresses) {
    using Settings = libtorrent::settings_pack;
    const bool by_default = profile.listen.empty();
    const std::vector<Endpoint> everywhere{{IpAddress::v4({}), kDefaultPort},
                                           {IpAddress::v6({}), kDefaultPort}};
    const char* const tls = profile.certificate.empty() ? "" : "s";  // libtorrent's mark for SSL torrents
    std::vector<std::string> interfaces;
    bool has_alias = false;
    for (const Endpoint& asked : by_default ? everywhere : profile.listen) {
        for (const IpAddress& address : addresses_to_bind(asked.address, profile, addresses)) {
            interfaces.push_back(Endpoint{address, asked.port}.to_string() + tls);
            has_alias = has_alias || address != asked.address;
        }
    }
    settings.set_str(Settings::listen_interfaces, fmt::format("{}", fmt::join(interfaces, ",")));
    settings.set_bool(Settings::enable_ip_notifier, !has_alias);
    // Several clients on one machine take the next free ports, and then whatever the system gives. A port
    // that the user named may be open in a firewall, so another one would not do.
    settings.set_int(Settings::max_retry_port_bind, by_default ? 20 : 0);
    // The port that the system gives for TCP may be taken for UDP: libtorrent would not listen at all.
    const auto any_port = [](const Endpoint& endpoint) { return endpoint.port == 0; };
    settings.set_bool(Settings::listen_system_port_fallback, std::ranges::all_of(profile.listen, any_port));
    // A thousand hosts that dial the origin in the same second overflow the default backlog of 5.
    settings.set_int(Settings::listen_queue_size, 512);
}

std::vector<Listening> ListenReports::opened(const Endpoint& socket,
                                             const std::vector<InterfaceAddress>& addresses) {
    if (!socket.address.is_unspecified()) return {{socket}};
    // A port that is opened again may have another number.
    const auto same_family = [&](const Endpoint& old) {
        return old.address.is_v6() == socket.address.is_v6();
    };
    std::erase_if(wildcards_, same_family);
    std::erase_if(reported_, same_family);
    wildcards_.insert(socket);
    return changed(addresses);
}

std::vector<Listening> ListenReports::changed(const std::vector<InterfaceAddress>& addresses) {
    std::vector<Listening> events;
    std::set<Endpoint> reached;
    for (const Endpoint& wildcard : wildcards_) {
        for (const InterfaceAddress& own : addresses) {
            const Endpoint endpoint{own.address, wildcard.port};
            if (own.address.is_v6() != wildcard.address.is_v6() || !reached.insert(endpoint).second) continue;
            if (!reported_.contains(endpoint)) events.push_back({endpoint});
        }
    }
    reported_ = std::move(reached);
    return events;
}

}  // namespace shoal::client
