#pragma once

#include <chrono>
#include <functional>

#include "common/http/server.hpp"

namespace shoal::http {

/// Waits for a whole request on a socket of Response::take_over, which saves handing the socket to the server
/// and back. Returns whether `accept` has returned true for one. Otherwise the socket still has all its
/// bytes.
bool take_next_request(int socket, const Endpoint& remote, std::chrono::milliseconds timeout,
                       const std::function<bool(const Request&)>& accept);

}  // namespace shoal::http
