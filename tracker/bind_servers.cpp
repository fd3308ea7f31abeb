#include "tracker/bind_servers.hpp"

#include <algorithm>
#include <cerrno>
#include <vector>

#include "common/base/error.hpp"
#include "tracker/options.hpp"

namespace shoal::tracker {

Servers bind_servers(const Config& config, const http::ServerOptions& options,
                     const http::Handler& on_request, const DatagramHandler& on_datagram) {
    // The kernel chooses a port for TCP at random, and does not look whether UDP has it.
    constexpr int kMostTries = 100;
    const bool kernel_chooses =
        std::ranges::any_of(options.listen, [](const Endpoint& endpoint) { return endpoint.port == 0; });
    for (int tries = 1;; ++tries) {
        Servers servers;
        servers.http = std::make_unique<http::Server>(options, on_request);
        try {
            servers.udp = std::make_unique<UdpServer>(
                config.no_udp ? std::vector<Endpoint>{} : servers.http->addresses(), threads_of(config),
                on_datagram);
            return servers;
        } catch (const Error& failure) {
            if (!kernel_chooses || failure.error_number() != EADDRINUSE || tries == kMostTries) throw;
        }
    }
}

}  // namespace shoal::tracker
