#include "manifest/find_manifests.hpp"

#include <algorithm>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/list_directory.hpp"

namespace shoal::manifest {

namespace fs = std::filesystem;

std::vector<fs::path> find_manifests(const fs::path& folder) {
    std::vector<fs::path> manifests;
    for (const std::string& name : list_directory(folder))
        if (fs::path(name).extension() == ".torrent") manifests.push_back(folder / name);
    if (manifests.empty())
        throw Error(ExitCode::kFileSystem, folder.string(), "the directory contains no manifests",
                    "pass a .torrent file, or a directory that contains some");
    return manifests;
}

}  // namespace shoal::manifest
