#include "client/receive/update/directories.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <functional>

#include "client/content/hard_links.hpp"
#include "client/content/private_directory.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

fs::path path_below(const fs::path& root, std::string_view path) {
    return path.empty() ? root : root / path;
}

std::string text_below(const fs::path& root, const std::string& path) {
    return path.empty() ? root.native() : root.native() + '/' + path;
}

std::string_view parent_of(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    return path.substr(0, slash == std::string_view::npos ? 0 : slash);
}

std::string child_of(const std::string& directory, const std::string& name) {
    return directory.empty() ? name : directory + "/" + name;
}

std::optional<struct stat> link_status(const std::string& path) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0) return std::nullopt;
    return status;
}

std::uint64_t inode_of(const std::string& path) {
    const auto status = link_status(path);
    return status ? status->st_ino : 0;
}

bool may_keep_directory(const std::string& path) {
    return ::access(path.c_str(), R_OK | X_OK) == 0 && !is_untrusted(path);
}

void delete_all(const fs::path& path) {
    std::error_code error;
    // Folders first: what is in them can only be deleted where they may be written to.
    const std::function<void(const fs::path&)> open = [&](const fs::path& folder) {
        struct statx info {};
        if (::statx(AT_FDCWD, folder.c_str(), AT_SYMLINK_NOFOLLOW, STATX_MODE, &info) != 0) return;
        if (folder != path && (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0)
            throw Error(ExitCode::kFileSystem, path.string(),
                        "is not deleted, because it contains the mount point " + folder.string(),
                        "unmount that");
        change_mode(folder, info.stx_mode | S_IRWXU);
        for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error))
            if (!entry->is_symlink() && entry->is_directory()) open(entry->path());
    };
    if (fs::is_directory(fs::symlink_status(path, error))) open(path);
    unlink_files(path);
    fs::remove_all(path, error);
    if (error) throw file_error(path.string(), error.value());
}

WritableDirectory::WritableDirectory(const fs::path& path) {
    const auto status = link_status(path);
    if (!status || !S_ISDIR(status->st_mode) || (status->st_mode & S_IWUSR) != 0) return;
    mode_ = status->st_mode & ALLPERMS;
    directory_ = open_directory(path);
    if (::fchmod(directory_.get(), mode_ | S_IWUSR) != 0) directory_.close();
}

WritableDirectory::~WritableDirectory() {
    if (directory_.get() >= 0) ::fchmod(directory_.get(), mode_);
}

}  // namespace shoal::client
