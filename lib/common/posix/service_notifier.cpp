#include "common/posix/service_notifier.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <cstring>

#include "common/base/env_variable.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal {

ServiceNotifier ServiceNotifier::of_environment() {
    return ServiceNotifier(env_variable({"NOTIFY_SOCKET"}));
}

bool ServiceNotifier::send(std::string_view state) const {
    sockaddr_un to{};
    to.sun_family = AF_UNIX;
    if (address_.empty() || address_.size() >= sizeof to.sun_path) return false;
    std::memcpy(to.sun_path, address_.data(), address_.size());
    if (to.sun_path[0] == '@') to.sun_path[0] = '\0';
    const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + address_.size());
    const FileDescriptor socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    return ::sendto(socket.get(), state.data(), state.size(), MSG_NOSIGNAL,
                    reinterpret_cast<const sockaddr*>(&to), length) == static_cast<ssize_t>(state.size());
}

}  // namespace shoal
