#include "client/doctor/source_address.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "common/net/socket_address.hpp"

namespace shoal::doctor {
namespace {

/// An address with a label, such as "eth0:1", belongs to the device before the colon.
std::string device_of(const InterfaceAddress& own) {
    return own.interface.substr(0, own.interface.find(':'));
}

/// Returns nothing for an address that the machine does not have.
std::string device_with(const std::optional<IpAddress>& address, const std::vector<InterfaceAddress>& all) {
    const auto found = std::ranges::find(all, address, &InterfaceAddress::address);
    return found == all.end() ? "" : device_of(*found);
}

/// libtorrent replaces a wildcard with one socket for each address. One with a private address stays in its
/// subnet if the default route leads through another device.
std::vector<SourceAddress> expand_wildcard(bool v6, const std::vector<InterfaceAddress>& all) {
    // These addresses are reserved for documentation, so only a default route covers them. Nothing is sent.
    const IpAddress far = IpAddress::parse(v6 ? "2001:db8::1" : "203.0.113.1").value();
    const std::string default_device = device_with(source_address_for(far), all);
    std::vector<SourceAddress> sources;
    for (const InterfaceAddress& own : all) {
        if (own.address.is_v6() != v6 || !own.has_carrier || is_link_local(own.address)) continue;
        SourceAddress source{own.address, device_of(own)};
        if (own.address.is_loopback() ||
            (!is_public(own.address) && !default_device.empty() && source.device != default_device))
            source.limit = own.subnet();
        sources.push_back(source);
    }
    return sources;
}

}  // namespace

std::string SourceAddress::note() const {
    if (!address) return "";
    return " (from " + address->to_string() + (device.empty() ? "" : " on " + device) + ")";
}

FileDescriptor SourceAddress::connect(const Endpoint& remote, int type) const {
    if (limit && !limit->contains(remote.address)) return FileDescriptor(-1);
    const SocketAddress to(remote);
    FileDescriptor socket(::socket(to.get()->sa_family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    // Before Linux 5.7 this needs a privilege, and libtorrent continues without it too.
    if (!device.empty())
        ::setsockopt(socket.get(), SOL_SOCKET, SO_BINDTODEVICE, device.data(),
                     static_cast<socklen_t>(device.size()));
    if (address) {
        const SocketAddress from({*address, 0});
        if (address->is_v6() != remote.address.is_v6() || ::bind(socket.get(), from.get(), from.size()) != 0)
            return FileDescriptor(-1);
    }
    if (::connect(socket.get(), to.get(), to.size()) != 0 && errno != EINPROGRESS) return FileDescriptor(-1);
    return socket;
}

std::vector<SourceAddress> source_addresses(const client::SessionProfile& profile) {
    const bool binds_each_device = profile.network == client::Network::kInternet;
    if (profile.listen.empty() && !binds_each_device) return {SourceAddress()};
    const std::vector<InterfaceAddress> all = interface_addresses();
    std::vector<Endpoint> listen = profile.listen;
    if (listen.empty()) listen = {{IpAddress::v4({}), 0}, {IpAddress::v6({}), 0}};
    std::vector<SourceAddress> sources;
    for (const Endpoint& endpoint : listen) {
        if (endpoint.address.is_unspecified() && binds_each_device) {
            for (const SourceAddress& source : expand_wildcard(endpoint.address.is_v6(), all))
                sources.push_back(source);
        } else {
            const std::string device = device_with(endpoint.address, all);
            sources.push_back({endpoint.address, device == "lo" ? "" : device});
        }
    }
    // A failure is reported for the first source, which should be one that reaches other subnets.
    std::stable_partition(sources.begin(), sources.end(),
                          [](const SourceAddress& source) { return !source.limit; });
    if (sources.empty()) sources.emplace_back();  // the machine has no address, so it reaches nothing
    return sources;
}

}  // namespace shoal::doctor
