#include "client/receive/staging/remove_content.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "common/posix/empty_folders.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

int remove_content(const manifest::Manifest& manifest, const std::filesystem::path& path) {
    remove_tree_entries(manifest, path);
    std::vector<std::filesystem::path> files;
    int reason = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad) continue;
        files.push_back(file_path(manifest, file, path.filename()));
        if (::unlink((path.parent_path() / files.back()).c_str()) != 0 && errno != ENOENT && errno != ENOTDIR)
            reason = errno;
    }
    remove_empty_folders(files, path.parent_path());
    return reason;
}

void allow_removal(const manifest::Manifest& manifest, const std::filesystem::path& path) {
    const auto allow = [](const std::filesystem::path& directory) {
        if (struct stat info{}; ::lstat(directory.c_str(), &info) == 0 && S_ISDIR(info.st_mode))
            change_mode(directory, info.st_mode | S_IWUSR);
    };
    allow(path.parent_path());
    allow(path);
    for (const std::string_view directory : manifest::directories_of(manifest.files, manifest.tree_entries))
        allow(path / directory);
}

}  // namespace shoal::client
