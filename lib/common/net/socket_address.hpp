#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <optional>
#include <string_view>

#include "common/net/ip_address.hpp"

namespace shoal {

/// An Endpoint in the form that system calls take.
class SocketAddress {
  public:
    explicit SocketAddress(const Endpoint& endpoint);
    /// A Unix socket's path, or '@' and its abstract name. Nothing if that is too long.
    static std::optional<SocketAddress> of_unix(std::string_view name);

    [[nodiscard]] const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage_); }
    [[nodiscard]] socklen_t size() const { return size_; }

  private:
    SocketAddress() = default;

    sockaddr_storage storage_{};
    socklen_t size_ = 0;
};

/// The other way; of another family than IPv4 and IPv6 an empty Endpoint.
Endpoint to_endpoint(const sockaddr_storage& storage);

/// What an IPv4 or IPv6 socket is bound to; none, and errno says why, where there is no such socket.
std::optional<Endpoint> local_endpoint(int socket);

}  // namespace shoal
