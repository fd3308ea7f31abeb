#include "common/http/next_request.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <array>

#include "common/http/request_parser.hpp"

namespace shoal::http {

bool take_next_request(int socket, const Endpoint& remote, std::chrono::milliseconds timeout,
                       const std::function<bool(const Request&)>& accept) {
    pollfd state{socket, POLLIN, 0};
    if (::poll(&state, 1, static_cast<int>(timeout.count())) <= 0) return false;
    thread_local std::array<char, 8192> bytes;
    const ssize_t count = ::recv(socket, bytes.data(), bytes.size(), MSG_PEEK);
    if (count <= 0) return false;
    static const ServerOptions limits;
    thread_local RequestStorage storage;
    storage.clear();
    storage.socket = socket;
    RequestParser parser(storage, limits);
    boost::system::error_code error;
    const std::size_t used =
        parser.put(boost::asio::buffer(bytes.data(), static_cast<std::size_t>(count)), error);
    if (error || !parser.is_done()) return false;
    Request request = storage.view();
    request.remote = remote;
    return accept(request) && ::recv(socket, bytes.data(), used, 0) == static_cast<ssize_t>(used);
}

}  // namespace shoal::http
