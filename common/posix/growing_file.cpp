#include "common/posix/growing_file.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <functional>

namespace shoal {

std::string name_to_grow_under(const std::filesystem::path& path) {
    constexpr std::size_t kLong = 200;
    std::string name = path.filename().string();
    if (name.size() > kLong) name = fmt::format("{:016x}", std::hash<std::string>{}(name));
    return name;
}

int write_all(int file, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return errno;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return 0;
}

}  // namespace shoal
