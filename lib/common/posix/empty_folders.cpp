#include "common/posix/empty_folders.hpp"

#include <unistd.h>

#include <set>

namespace shoal {

void remove_empty_folders(const std::vector<std::filesystem::path>& files,
                          const std::filesystem::path& root) {
    std::set<std::filesystem::path> folders;
    for (const std::filesystem::path& file : files)
        for (std::filesystem::path path = file.parent_path(); !path.empty(); path = path.parent_path())
            folders.insert(path);
    // Those inside of others come after them.
    for (auto folder = folders.rbegin(); folder != folders.rend(); ++folder)
        ::rmdir((root / *folder).c_str());
}

}  // namespace shoal
