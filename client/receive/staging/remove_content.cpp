#include "client/receive/staging/remove_content.hpp"

#include <unistd.h>

#include <vector>

#include "client/content/existing_content.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "common/posix/empty_folders.hpp"

namespace shoal::client {

void remove_content(const manifest::Manifest& manifest, const std::filesystem::path& path) {
    remove_tree_entries(manifest, path);
    std::vector<std::filesystem::path> files;
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad) continue;
        files.push_back(file_path(manifest, file, path.filename()));
        ::unlink((path.parent_path() / files.back()).c_str());
    }
    remove_empty_folders(files, path.parent_path());
}

}  // namespace shoal::client
