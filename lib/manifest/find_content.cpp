#include "manifest/find_content.hpp"

#include <sys/stat.h>

#include <cstddef>
#include <system_error>
#include <utility>

namespace shoal::manifest {
namespace {

namespace fs = std::filesystem;

/// How many of the files are there: first those of the right size, then all, for content that is damaged.
std::pair<std::size_t, std::size_t> count_files(const Manifest& manifest, const fs::path& root) {
    std::pair<std::size_t, std::size_t> count;
    for (const FileEntry& file : manifest.files) {
        if (file.pad || !file.symlink.empty()) continue;
        struct stat status {};
        if (::stat((root / file.path).c_str(), &status) != 0 || !S_ISREG(status.st_mode)) continue;
        if (static_cast<std::uint64_t>(status.st_size) == file.size) ++count.first;
        ++count.second;
    }
    return count;
}

}  // namespace

fs::path find_content(const Manifest& manifest, const fs::path& path) {
    std::error_code ignored;
    if (!fs::is_directory(path, ignored)) return path;
    fs::path inside = path / manifest.name;
    if (manifest.single_file) return inside;
    if (!fs::is_directory(inside, ignored)) return path;
    return count_files(manifest, path) > count_files(manifest, inside) ? path : inside;
}

}  // namespace shoal::manifest
