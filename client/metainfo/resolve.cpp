#include "client/metainfo/resolve.hpp"

#include <netdb.h>

#include <algorithm>
#include <cstring>
#include <memory>

#include "common/base/error.hpp"
#include "common/net/host_and_port.hpp"
#include "common/net/socket_address.hpp"

namespace shoal::client {

std::vector<Endpoint> resolve(const std::string& host_and_port) {
    const auto literal = Endpoint::parse(host_and_port);
    if (!is_host_and_port(host_and_port) || (literal && literal->address.is_unspecified()))
        throw Error(ExitCode::kUsage, host_and_port, "is not HOST:PORT",
                    "use an address such as 10.0.0.5:6881");
    if (literal) return {*literal};
    const std::string host = host_and_port.substr(0, host_and_port.rfind(':'));
    const std::string port = host_and_port.substr(host.size() + 1);

    addrinfo hints{};
    hints.ai_family = AF_UNSPEC;
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    const int result = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found);
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, &::freeaddrinfo);
    if (result != 0) {
        throw Error(ExitCode::kNoPeer, host_and_port, ::gai_strerror(result), "check the host name");
    }
    std::vector<Endpoint> endpoints;
    for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
        if (entry->ai_family != AF_INET && entry->ai_family != AF_INET6) continue;
        sockaddr_storage address{};
        std::memcpy(&address, entry->ai_addr, entry->ai_addrlen);
        const Endpoint endpoint = to_endpoint(address);
        if (!std::ranges::contains(endpoints, endpoint)) endpoints.push_back(endpoint);
    }
    return endpoints;
}

std::vector<Endpoint> resolve_peers(const std::vector<std::string>& peers) {
    std::vector<Endpoint> endpoints;
    for (const std::string& peer : peers) {
        const auto resolved = resolve(peer);
        endpoints.insert(endpoints.end(), resolved.begin(), resolved.end());
    }
    return endpoints;
}

}  // namespace shoal::client
