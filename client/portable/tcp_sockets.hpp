#pragma once

#include <cstdint>
#include <string>

#include "common/posix/file_descriptor.hpp"

/// Non-blocking TCP sockets. On failure a descriptor is negative, and errno is set. Addresses are text,
/// because the static launcher cannot link common/net.
namespace shoal::client {

struct TcpAddress {
    std::string address;  ///< an IPv4 or IPv6 literal
    std::uint16_t port = 0;
};

struct TcpListener {
    FileDescriptor socket;
    std::uint16_t port = 0;
};

TcpListener listen_on_free_port(const std::string& address);
/// On all addresses of both families.
TcpListener listen_on_free_port();
FileDescriptor accept_connection(const TcpListener& listener);
/// Reads and writes fail with EAGAIN until the connection is established.
/// @param source  without an address, the system chooses it
FileDescriptor start_connection(const TcpAddress& target, const TcpAddress& source = {});

}  // namespace shoal::client
