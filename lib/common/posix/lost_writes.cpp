#include "common/posix/lost_writes.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <functional>
#include <initializer_list>
#include <optional>
#include <system_error>
#include <vector>

#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/local_file_system.hpp"

namespace shoal {
namespace {

namespace fs = std::filesystem;

bool has_type(const struct statfs& system, std::initializer_list<std::uint32_t> types) {
    return std::ranges::contains(types, static_cast<std::uint32_t>(system.f_type));
}

/// Lists `root` and the files and directories below it, unless they are too many to flush one by one.
std::optional<std::vector<fs::path>> list_small_tree(const fs::path& root) {
    std::vector<fs::path> paths{root};
    std::error_code error;
    for (fs::recursive_directory_iterator entry(root, fs::directory_options::skip_permission_denied, error),
         end;
         !error && entry != end; entry.increment(error)) {
        if (paths.size() == kMaxSeparateFlushes) return std::nullopt;
        std::error_code gone;
        if (entry->is_regular_file(gone) || entry->is_directory(gone)) paths.push_back(entry->path());
    }
    return paths;
}

bool is_storage_error(int reason) {
    return reason == EIO || reason == ENOSPC || reason == EDQUOT;
}

/// Returns 0 or errno.
using OpenVisitor = std::function<int(const fs::path& path, int descriptor, bool is_directory)>;

/// Visits all regular files and directories, each directory after its entries. Returns the first failure.
std::optional<LostWriteError> open_each_file(const fs::path& path, const OpenVisitor& visit) {
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0) return LostWriteError(path, errno);
    std::optional<LostWriteError> first;
    if (S_ISDIR(info.st_mode)) {
        std::error_code error;
        for (const std::string& name : names_in(path, error))
            if (const auto failure = open_each_file(path / name, visit); !first) first = failure;
        if (error && !first) first.emplace(path, error.value());
    } else if (!S_ISREG(info.st_mode)) {
        return std::nullopt;
    }
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    const int reason = file.get() < 0 ? errno : visit(path, file.get(), S_ISDIR(info.st_mode));
    if (reason != 0 && !first) first.emplace(path, reason);
    return first;
}

}  // namespace

bool reports_errors_late(const fs::path& path) {
    struct statfs system {};
    if (::statfs(path.c_str(), &system) != 0) return errno != ENOENT;  // its server may be unreachable
    return !is_local(system);
}

void discard_damaged(const fs::path& file) {
    if (::unlink(file.c_str()) == 0) return;
    struct stat parent {};
    if (errno == EACCES && ::stat(file.parent_path().c_str(), &parent) == 0 &&
        change_mode(file.parent_path(), parent.st_mode | S_IWUSR) == 0)
        ::unlink(file.c_str());
    drop_unconfirmed_cache(file);
}

void close_written(FileDescriptor& file, const fs::path& path) {
    if (file.close() == 0) return;
    const int reason = errno;
    discard_damaged(path);
    throw LostWriteError(path, reason);
}

bool drop_unconfirmed_cache(const fs::path& root) {
    if (!reports_errors_late(root)) return false;
    // A file that cannot be opened here cannot be hashed either.
    open_each_file(root, [](const fs::path&, int descriptor, bool) {
        return ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
    });
    return true;
}

void sync_each_file(const fs::path& root, DamagedFile damaged) {
    const auto failure =
        open_each_file(root, [damaged](const fs::path& path, int descriptor, bool is_directory) {
            if (::fsync(descriptor) == 0) return 0;
            const int reason = errno;
            // EINVAL means that fsync is not supported, which is common for directories.
            if (is_directory) return reason == EINVAL ? 0 : reason;
            ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
            if (damaged == DamagedFile::kDelete && reason != EINVAL) discard_damaged(path);
            return reason;
        });
    if (failure) throw LostWriteError(*failure);
}

void require_stored_renames(const fs::path& directory) {
    const FileDescriptor opened = open_directory(directory);  // fails without read permission
    if (opened.get() < 0 || ::fsync(opened.get()) == 0) return;
    const int reason = errno;
    if (is_storage_error(reason)) throw file_error(directory.string(), reason);
}

void flush_written(const fs::path& root, int descriptor) {
    if (list_small_tree(root)) return sync_each_file(root, DamagedFile::kDelete);
    const FileDescriptor directory = open_directory(root);
    FileSystemSync(descriptor < 0 ? directory.get() : descriptor).require_stored(root, DamagedFile::kDelete);
}

void flush_existing(const fs::path& root) {
    const auto flush = [](const fs::path& path, int (*call)(int)) {
        const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
        if (file.get() < 0 || call(file.get()) == 0 || !is_storage_error(errno)) return;
        const int reason = errno;
        ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
        throw LostWriteError(path, reason);
    };
    // A network file system has stored each file when its writer closed it.
    const auto paths = list_small_tree(root);
    if (!paths) return flush(root, ::syncfs);
    for (const fs::path& path : *paths) flush(path, ::fsync);
    require_stored_renames(root.parent_path());
}

bool syncfs_is_sufficient(int descriptor) {
    struct statfs system {};
    utsname kernel{};
    return ::uname(&kernel) == 0 && ::strverscmp(kernel.release, "5.8") >= 0 &&
           ::fstatfs(descriptor, &system) == 0 &&
           has_type(system, {EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC, F2FS_SUPER_MAGIC,
                             TMPFS_MAGIC, OVERLAYFS_SUPER_MAGIC});
}

FileSystemSync::FileSystemSync(int descriptor)
    : error_number_(::syncfs(descriptor) == 0 ? 0 : errno), sufficient_(syncfs_is_sufficient(descriptor)) {}

void FileSystemSync::require_stored(const fs::path& root, DamagedFile damaged) const {
    // After a failure, only fsync can tell which files are damaged.
    if (!stored_all()) sync_each_file(root, damaged);
    if (error_number_ != 0) throw LostWriteError(root, error_number_);
}

}  // namespace shoal
