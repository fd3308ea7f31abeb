#pragma once

#include <memory>

#include "common/http/server.hpp"
#include "tracker/config.hpp"
#include "tracker/udp/udp_server.hpp"

namespace shoal::tracker {

/// Both are bound and not yet started.
struct Servers {
    std::unique_ptr<http::Server> http;
    std::unique_ptr<UdpServer> udp;  ///< without a socket under --no-udp
};

/// Binds HTTP and UDP to the same ports. For port 0 that is one which is free for both.
/// Throws Error (kFailed) that names the address which is taken.
Servers bind_servers(const Config& config, const http::ServerOptions& options,
                     const http::Handler& on_request, const DatagramHandler& on_datagram);

}  // namespace shoal::tracker
