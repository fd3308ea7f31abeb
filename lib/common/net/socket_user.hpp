#pragma once

#include <optional>

#include "common/posix/local_user.hpp"

/// Asks the kernel who is at the other end of a connected Unix or TCP socket. There is no answer for a peer
/// on another machine or in another network namespace, nor for a TCP peer that has closed its socket.
namespace shoal {

/// For a socket that this process has accepted.
std::optional<LocalUser> client_user(int socket);

/// For a socket that this process has connected. The server need not have accepted it yet.
std::optional<uid_t> server_user(int socket);

}  // namespace shoal
