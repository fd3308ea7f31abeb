#include "client/portable/tcp_sockets.hpp"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cerrno>
#include <utility>

namespace shoal::client {
namespace {

union NativeAddress {
    sockaddr_in6 v6;
    sockaddr_in v4;
    sockaddr any;
};

NativeAddress to_native(const TcpAddress& from) {
    NativeAddress native{};
    if (::inet_pton(AF_INET, from.address.c_str(), &native.v4.sin_addr) == 1)
        native.any.sa_family = AF_INET;
    else if (::inet_pton(AF_INET6, from.address.c_str(), &native.v6.sin6_addr) == 1)
        native.any.sa_family = AF_INET6;
    native.v4.sin_port = htons(from.port);  // both families have it in the same place
    return native;
}

/// Accepted sockets inherit the options.
FileDescriptor socket_for(const NativeAddress& address) {
    FileDescriptor socket(::socket(address.any.sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (socket.get() < 0) return socket;
    const int on = 1;
    const int off = 0;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    if (address.any.sa_family == AF_INET6)
        ::setsockopt(socket.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
    return socket;
}

}  // namespace

TcpListener listen_on_free_port(const std::string& address) {
    NativeAddress own = to_native({address, 0});
    socklen_t size = sizeof(own);
    FileDescriptor socket = socket_for(own);
    if (socket.get() < 0 || ::bind(socket.get(), &own.any, size) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0 || ::getsockname(socket.get(), &own.any, &size) != 0)
        return {FileDescriptor(), 0};
    return {std::move(socket), ntohs(own.v4.sin_port)};
}

TcpListener listen_on_free_port() {
    TcpListener both = listen_on_free_port("::");
    return both.socket.get() >= 0 ? std::move(both) : listen_on_free_port("0.0.0.0");
}

FileDescriptor accept_connection(const TcpListener& listener) {
    if (listener.socket.get() < 0) return FileDescriptor();
    return FileDescriptor(::accept4(listener.socket.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
}

FileDescriptor start_connection(const TcpAddress& target, const TcpAddress& source) {
    const NativeAddress to = to_native(target);
    const NativeAddress from = to_native(source);
    FileDescriptor socket = socket_for(to);
    if (socket.get() < 0 || (!source.address.empty() && ::bind(socket.get(), &from.any, sizeof(from)) != 0) ||
        (::connect(socket.get(), &to.any, sizeof(to)) != 0 && errno != EINPROGRESS))
        return FileDescriptor();
    return socket;
}

}  // namespace shoal::client
