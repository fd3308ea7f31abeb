#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

/// The Unix sockets through which commands find the daemons of this host. They are abstract (unix(7)), so
/// like a port they belong to the network namespace, need no directory, and vanish with their process. Anyone
/// can bind any such name. A name therefore ends in random digits, and only the kernel says whose it is.
/// packaging/python/shoal.py follows the same rules.
namespace shoal {

struct DaemonSocket {
    std::string name;  ///< with '@' in place of the leading null byte
    uid_t user = 0;
    bool is_default = false;  ///< commands use it without --rpc
};

/// A new name for a daemon of this process's user.
std::string new_daemon_socket_name(bool is_default);

/// The sockets on which a daemon listens, the default ones first, and then by user.
std::vector<DaemonSocket> find_daemon_sockets();

}  // namespace shoal
