#include "common/posix/rename.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <system_error>
#include <vector>

#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"

namespace shoal {
namespace {

namespace fs = std::filesystem;

bool lacks_rename_flags(int error_number) {
    return error_number == EINVAL || error_number == ENOSYS || error_number == ENOTSUP;
}

/// overlayfs answers EXDEV for a directory of a lower layer.
bool is_unmovable_directory(const fs::path& path, int rename_error) {
    std::error_code ignored;
    return rename_error == EXDEV && fs::is_directory(fs::symlink_status(path, ignored));
}

}  // namespace

int rename_to_free_name(const fs::path& from, const fs::path& to, int from_folder, int to_folder) {
    if (::renameat2(from_folder, from.c_str(), to_folder, to.c_str(), RENAME_NOREPLACE) == 0) return 0;
    if (!lacks_rename_flags(errno)) return errno;
    struct stat source {};
    struct stat target {};
    const auto target_exists = [&] {
        return ::fstatat(to_folder, to.c_str(), &target, AT_SYMLINK_NOFOLLOW) == 0;
    };
    if (::fstatat(from_folder, from.c_str(), &source, AT_SYMLINK_NOFOLLOW) != 0) return errno;
    // A directory needs no link: rename(2) replaces neither a file nor a directory with entries by it.
    if (!S_ISDIR(source.st_mode)) {
        if (::linkat(from_folder, from.c_str(), to_folder, to.c_str(), 0) == 0) {
            // Callers recognise a renamed file by its inode, and some FUSE file systems give a link another.
            if (target_exists() && target.st_ino == source.st_ino) {
                if (::unlinkat(from_folder, from.c_str(), 0) != 0 && errno != ENOENT) return errno;
                // That has changed the file's ctime. Learnt later, it would look like somebody else's change.
                struct statx fresh {};
                ::statx(to_folder, to.c_str(), AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC, STATX_BASIC_STATS,
                        &fresh);
                return 0;
            }
            ::unlinkat(to_folder, to.c_str(), 0);
        } else if (errno == EEXIST) {
            return EEXIST;
        }
    }
    if (target_exists()) return EEXIST;
    if (errno != ENOENT) return errno;
    return ::renameat(from_folder, from.c_str(), to_folder, to.c_str()) == 0 ? 0 : errno;
}

int move_to_free_name(const fs::path& from, const fs::path& to) {
    const int reason = rename_to_free_name(from, to);
    if (!is_unmovable_directory(from, reason)) return reason;
    struct stat original {};
    if (::lstat(from.c_str(), &original) != 0 || ::mkdir(to.c_str(), S_IRWXU) != 0) return errno;
    std::error_code error;
    const std::vector<std::string> names = names_in(from, error);
    if (error) return error.value();
    for (const std::string& name : names)
        if (const int failure = move_to_free_name(from / name, to / name)) return failure;
    static_cast<void>(::chown(to.c_str(), original.st_uid, original.st_gid) != 0);  // only root may
    if (const int failure = change_mode(to, original.st_mode)) return failure;
    return ::rmdir(from.c_str()) == 0 ? 0 : errno;
}

fs::path move_to_numbered_name(const fs::path& from, const fs::path& name) {
    constexpr int kMaxNumber = 10'000;
    fs::path to = name;
    for (int number = 2;; ++number) {
        const int reason = move_to_free_name(from, to);
        if (reason == 0) return to;
        if (reason != EEXIST || number > kMaxNumber) throw file_error(to.string(), reason);
        to = name.string() + "." + std::to_string(number);
    }
}

int exchange_names(const fs::path& one, const fs::path& other) {
    if (::renameat2(AT_FDCWD, one.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE) == 0) return 0;
    const int reason = errno;
    return lacks_rename_flags(reason) || is_unmovable_directory(other, reason) ? ENOTSUP : reason;
}

}  // namespace shoal
