#include "common/net/interface_addresses.hpp"

#include <ifaddrs.h>
#include <net/if.h>

#include <bit>
#include <cstring>

#include "common/net/ip_network.hpp"
#include "common/net/socket_address.hpp"

namespace shoal {
namespace {

IpAddress address_in(const sockaddr& address, int family) {
    sockaddr_storage storage{};
    std::memcpy(&storage, &address, family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
    storage.ss_family = static_cast<sa_family_t>(family);
    return to_endpoint(storage).address;
}

}  // namespace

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
        found.push_back({one->ifa_name, address_in(*one->ifa_addr, family), static_cast<unsigned>(bits)});
    }
    ::freeifaddrs(list);
    return found;
}

bool is_link_local(const IpAddress& address) {
    return IpNetwork::parse(address.is_v6() ? "fe80::/10" : "169.254.0.0/16")->contains(address);
}

}  // namespace shoal
