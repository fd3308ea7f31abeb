#include "manifest/find_manifests.hpp"

#include <algorithm>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal::manifest {

namespace fs = std::filesystem;

std::vector<fs::path> find_manifests(const fs::path& folder) {
    std::vector<fs::path> manifests;
    std::error_code error;
    for (fs::directory_iterator entry(folder, error); !error && entry != fs::directory_iterator();
         entry.increment(error)) {
        if (entry->path().extension() == ".torrent") manifests.push_back(entry->path());
    }
    if (error) throw file_error(folder.string(), error.value());
    if (manifests.empty())
        throw Error(ExitCode::kFileSystem, folder.string(), "the directory contains no manifests",
                    "pass a .torrent file, or a directory that contains some");
    std::sort(manifests.begin(), manifests.end());
    return manifests;
}

}  // namespace shoal::manifest
