#include "common/net/interface_addresses.hpp"

#include <ifaddrs.h>
#include <net/if.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <fstream>
#include <string_view>

#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal {
namespace {

IpAddress address_in(const sockaddr& address, int family) {
    sockaddr_storage storage{};
    std::memcpy(&storage, &address, family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
    storage.ss_family = static_cast<sa_family_t>(family);
    return to_endpoint(storage).address;
}

}  // namespace

IpNetwork InterfaceAddress::subnet() const {
    return IpNetwork::parse(address.to_string() + "/" + std::to_string(prefix_bits)).value();
}

std::vector<InterfaceAddress> interface_addresses() {
    std::vector<InterfaceAddress> found;
    ifaddrs* list = nullptr;
    if (::getifaddrs(&list) != 0) return found;
    for (const ifaddrs* one = list; one != nullptr; one = one->ifa_next) {
        if (one->ifa_addr == nullptr || one->ifa_netmask == nullptr || (one->ifa_flags & IFF_UP) == 0)
            continue;
        const int family = one->ifa_addr->sa_family;
        if (family != AF_INET && family != AF_INET6) continue;
        const IpAddress mask = address_in(*one->ifa_netmask, family);
        int bits = 0;
        for (const char byte : mask.bytes()) bits += std::popcount(static_cast<unsigned char>(byte));
        found.push_back({one->ifa_name, address_in(*one->ifa_addr, family), static_cast<unsigned>(bits),
                         (one->ifa_flags & IFF_RUNNING) != 0});
    }
    ::freeifaddrs(list);
    mark_container_bridges(found, kSystemInterfaces);
    return found;
}

std::optional<IpAddress> source_address_for(const IpAddress& remote) {
    // Connecting a UDP socket looks up the route and sends nothing. Any port will do.
    const FileDescriptor socket(::socket(remote.is_v6() ? AF_INET6 : AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const SocketAddress to({remote, 9});
    if (::connect(socket.get(), to.get(), to.size()) != 0) return std::nullopt;
    const std::optional<Endpoint> local = local_endpoint(socket.get());
    return local ? std::optional(local->address) : std::nullopt;
}

bool is_link_local(const IpAddress& address) {
    return IpNetwork::parse(address.is_v6() ? "fe80::/10" : "169.254.0.0/16")->contains(address);
}

bool is_public(const IpAddress& address) {
    constexpr std::array kNotRouted{"0.0.0.0/8",      "10.0.0.0/8",    "100.64.0.0/10",   "127.0.0.0/8",
                                    "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",    "192.0.2.0/24",
                                    "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
                                    "240.0.0.0/4",    "::/127",        "2001:db8::/32",   "fc00::/7",
                                    "fe80::/9"};
    return std::ranges::none_of(
        kNotRouted, [&](const char* network) { return IpNetwork::parse(network)->contains(address); });
}

std::vector<std::filesystem::path> cards_below(const std::filesystem::path& interface) {
    std::error_code error;
    if (exists(interface / "device", error) || exists(interface / "bonding", error)) return {interface};
    std::ifstream properties(interface / "uevent");
    for (std::string property; properties >> property;)
        if (property == "DEVTYPE=vxlan" || property == "DEVTYPE=geneve") return {};
    // A VLAN or a bridge links to the interfaces below it.
    std::vector<std::filesystem::path> cards;
    for (std::filesystem::directory_iterator entry(interface, error), end; !error && entry != end;
         entry.increment(error)) {
        if (!entry->path().filename().string().starts_with("lower_")) continue;
        for (std::filesystem::path& card : cards_below(entry->path())) cards.push_back(std::move(card));
    }
    return cards;
}

void mark_container_bridges(std::vector<InterfaceAddress>& addresses,
                            const std::filesystem::path& interfaces) {
    // These are veths, dummies and tunnels, which only their names distinguish from a container's own card.
    constexpr std::array<std::string_view, 6> kPlugins{"cali",  "cilium",       "flannel",
                                                       "kube-", "nodelocaldns", "vxlan.calico"};
    std::vector<InterfaceAddress*> bridges;
    bool has_other = false;
    for (InterfaceAddress& own : addresses) {
        std::error_code error;
        const std::filesystem::path directory = interfaces / own.device();
        if (std::ranges::any_of(kPlugins,
                                [&](std::string_view name) { return own.interface.starts_with(name); }))
            own.is_container_bridge = true;
        else if (own.address.is_loopback() || is_link_local(own.address))
            continue;
        else if (exists(directory / "bridge", error) && cards_below(directory).empty())
            bridges.push_back(&own);
        else
            has_other = true;
    }
    for (InterfaceAddress* const own : bridges) own->is_container_bridge = has_other;
}

}  // namespace shoal
