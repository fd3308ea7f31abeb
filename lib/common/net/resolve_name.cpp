#include "common/net/resolve_name.hpp"

#include <netdb.h>

#include <cstring>

#include "common/net/socket_address.hpp"

namespace shoal {

std::vector<IpAddress> resolve_name(const std::string& name) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* list = nullptr;
    if (::getaddrinfo(name.c_str(), nullptr, &hints, &list) != 0) return {};
    std::vector<IpAddress> addresses;
    for (const addrinfo* one = list; one != nullptr; one = one->ai_next) {
        sockaddr_storage storage{};
        std::memcpy(&storage, one->ai_addr, one->ai_addrlen);
        addresses.push_back(to_endpoint(storage).address);
    }
    ::freeaddrinfo(list);
    return addresses;
}

}  // namespace shoal
