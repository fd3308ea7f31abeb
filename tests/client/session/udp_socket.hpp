#pragma once

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string>

#include "common/net/ip_address.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client {

/// A test's own end of what a session says over UDP.
class UdpSocket {
  public:
    explicit UdpSocket(const Endpoint& at = {IpAddress::v4({127, 0, 0, 1}), 0})
        : fd_(::socket(at.address.is_v6() ? AF_INET6 : AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
        const SocketAddress address(at);
        EXPECT_EQ(::bind(fd_.get(), address.get(), address.size()), 0);
        const timeval patience{.tv_sec = 180, .tv_usec = 0};
        ::setsockopt(fd_.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    }

    [[nodiscard]] int fd() const { return fd_.get(); }
    [[nodiscard]] Endpoint endpoint() const { return local_endpoint(fd_.get()).value(); }
    void send(const Endpoint& to, const std::string& packet) const {
        const SocketAddress address(to);
        ::sendto(fd_.get(), packet.data(), packet.size(), 0, address.get(), address.size());
    }
    /// Nothing where none came within three minutes.
    [[nodiscard]] std::optional<std::string> receive() const { return receive_from(fd_.get()); }

    static std::optional<std::string> receive_from(int fd) {
        std::array<char, 2048> bytes{};
        const ssize_t size = ::recv(fd, bytes.data(), bytes.size(), 0);
        if (size < 0) return std::nullopt;
        return std::string(bytes.data(), static_cast<std::size_t>(size));
    }

  private:
    FileDescriptor fd_;
};

}  // namespace shoal::client
