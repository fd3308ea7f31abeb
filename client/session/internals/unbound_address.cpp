#include "client/session/internals/unbound_address.hpp"

#include <dlfcn.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <map>

#include "common/base/mutex.hpp"
#include "common/net/socket_address.hpp"

namespace shoal::client::internals {
namespace {

struct Aliases {
    Mutex mutex;
    std::map<IpAddress, IpAddress> real SHOAL_GUARDED_BY(mutex);
};

Aliases& aliases() {
    static auto* const all = new Aliases;  // other threads may still bind while the program exits
    return *all;
}

}  // namespace

IpAddress unbound_alias(const IpAddress& address) {
    Aliases& all = aliases();
    const Lock lock(all.mutex);
    for (const auto& [alias, real] : all.real)
        if (real == address) return alias;
    const std::size_t number = all.real.size() + 1;
    const auto high = static_cast<std::uint8_t>(number >> 8);
    const auto low = static_cast<std::uint8_t>(number);
    const IpAddress alias = address.is_v6()
                                ? IpAddress::v6({1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, high, low})
                                : IpAddress::v4({0, 0, high, low});
    all.real[alias] = address;
    return alias;
}

IpAddress without_alias(const IpAddress& alias) {
    Aliases& all = aliases();
    const Lock lock(all.mutex);
    const auto found = all.real.find(alias);
    return found == all.real.end() ? alias : found->second;
}

}  // namespace shoal::client::internals

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): the C library's names are reserved
extern "C" [[gnu::visibility("default")]] int bind(int socket, const sockaddr* address,
                                                   socklen_t size) noexcept {
    using Bind = int (*)(int, const sockaddr*, socklen_t);
    static const auto kLibraryBind = reinterpret_cast<Bind>(::dlsym(RTLD_NEXT, "bind"));
    sockaddr_storage storage{};
    std::memcpy(&storage, address, std::min<std::size_t>(size, sizeof storage));
    const shoal::Endpoint asked = shoal::to_endpoint(storage);
    const shoal::IpAddress real = shoal::client::internals::without_alias(asked.address);
    if (real == asked.address) return kLibraryBind(socket, address, size);
    const shoal::SocketAddress replaced({real, asked.port});
    return kLibraryBind(socket, replaced.get(), replaced.size());
}
