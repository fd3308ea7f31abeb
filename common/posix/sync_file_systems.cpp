#include "common/posix/sync_file_systems.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <set>

#include "common/posix/file_io.hpp"

namespace shoal {

bool sync_file_systems(const std::vector<std::filesystem::path>& folders) {
    std::set<dev_t> synced;
    bool all = true;
    for (const std::filesystem::path& folder : folders) {
        const FileDescriptor file = open_directory(folder);
        struct stat info {};
        if (file.get() < 0 || ::fstat(file.get(), &info) != 0) {
            all = all && errno == ENOENT;
        } else if (synced.insert(info.st_dev).second) {
            all = ::syncfs(file.get()) == 0 && all;
        }
    }
    return all;
}

}  // namespace shoal
