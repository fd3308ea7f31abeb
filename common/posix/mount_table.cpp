#include "common/posix/mount_table.hpp"

#include <mntent.h>

#include <climits>
#include <cstdio>
#include <memory>

namespace shoal {

std::vector<Mount> mount_table() {
    const auto close = [](FILE* file) { ::endmntent(file); };
    const std::unique_ptr<FILE, decltype(close)> table(::setmntent("/proc/self/mounts", "re"), close);
    std::vector<Mount> mounts;
    std::vector<char> buffer(std::size_t{4} * PATH_MAX);
    mntent mount{};
    while (table &&
           ::getmntent_r(table.get(), &mount, buffer.data(), static_cast<int>(buffer.size())) != nullptr)
        mounts.push_back({mount.mnt_dir, mount.mnt_type});
    return mounts;
}

}  // namespace shoal
