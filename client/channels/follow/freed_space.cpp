#include "client/channels/follow/freed_space.hpp"

#include <sys/stat.h>

#include <string>

#include "common/posix/list_directory.hpp"

namespace shoal::daemon {

void FreedSpace::add(const std::filesystem::path& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return;
    if (S_ISDIR(status.st_mode) || status.st_nlink <= 1 || ++links_[status.st_ino] == status.st_nlink)
        bytes_ += static_cast<std::uint64_t>(status.st_blocks) * S_BLKSIZE;
    if (S_ISDIR(status.st_mode))
        for (const std::string& name : names_in(path)) add(path / name);
}

}  // namespace shoal::daemon
