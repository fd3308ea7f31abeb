#include "common/net/daemon_sockets.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <tuple>

#include "common/net/socket_address.hpp"
#include "common/net/socket_user.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal {
namespace {

constexpr std::string_view kDefaultSocketPrefix = "@shoal/default/";
constexpr std::string_view kExtraSocketPrefix = "@shoal/extra/";

/// Does not wait for a listener whose queue is full.
std::optional<uid_t> user_of_listener(const std::string& name) {
    const auto address = SocketAddress::of_unix(name);
    const FileDescriptor probe(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!address || ::connect(probe.get(), address->get(), address->size()) != 0) return std::nullopt;
    return server_user(probe.get());
}

}  // namespace

std::string new_daemon_socket_name(bool is_default) {
    std::random_device random;
    return fmt::format("{}{:08x}{:08x}", is_default ? kDefaultSocketPrefix : kExtraSocketPrefix, random(),
                       random());
}

std::vector<DaemonSocket> find_daemon_sockets() {
    constexpr std::string_view kListens = " 00010000 ";  // in the column Flags
    std::vector<DaemonSocket> sockets;
    std::ifstream table("/proc/thread-self/net/unix");
    for (std::string line; std::getline(table, line);) {
        const std::string name = line.substr(line.rfind(' ') + 1);
        const bool is_default = name.starts_with(kDefaultSocketPrefix);
        if ((!is_default && !name.starts_with(kExtraSocketPrefix)) || !line.contains(kListens)) continue;
        if (const auto user = user_of_listener(name)) sockets.push_back({name, *user, is_default});
    }
    std::ranges::sort(
        sockets, {}, [](const DaemonSocket& one) { return std::tuple(!one.is_default, one.user, one.name); });
    return sockets;
}

}  // namespace shoal
