#include "common/posix/move_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <vector>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"

namespace shoal {
namespace {

namespace fs = std::filesystem;

/// Beside `to`, and the same after a restart: what a killed move has left is written over, or removed with
/// the folder.
std::string growing_name(const fs::path& to) {
    return (to.parent_path() / (".shoal-" + name_to_grow_under(to))).string();
}

/// All of it, and onto the disk. @return 0 or errno
int copy_file(const std::string& from, const std::string& to, mode_t mode,
              const std::function<bool()>& stopped) {
    const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (source.get() < 0) return errno;
    // A power failure may leave both files, and whoever finishes the move knows the copy by its equal bytes.
    // Where the source's disk fails, the copy is worth all the more.
    ::fsync(source.get());
    FileDescriptor copy(::open(to.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
    if (copy.get() < 0 || ::fchmod(copy.get(), mode) != 0) return errno;
    constexpr std::size_t kBytesAtOnce = 1 << 20;
    std::vector<char> buffer(kBytesAtOnce);
    while (true) {
        if (stopped && stopped()) return ECANCELED;
        const ssize_t got = ::read(source.get(), buffer.data(), buffer.size());
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return errno;
        if (got == 0) return ::fsync(copy.get()) == 0 && copy.close() == 0 ? 0 : errno;
        const int reason = write_all(copy.get(), {buffer.data(), static_cast<std::size_t>(got)});
        if (reason != 0) return reason;
    }
}

/// @return 0 or errno
int copy_link(const std::string& from, const std::string& to) {
    std::error_code error;
    const fs::path target = fs::read_symlink(from, error);
    if (error) return error.value();
    fs::remove(to, error);
    return ::symlink(target.c_str(), to.c_str()) == 0 ? 0 : errno;
}

}  // namespace

int move_file(const std::string& from, const std::string& to, const std::function<bool()>& stopped) {
    struct stat info {};
    if (::lstat(from.c_str(), &info) != 0) return errno == ENOENT || errno == ENOTDIR ? 0 : errno;
    const fs::path folder = fs::path(to).parent_path();
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return error.value();
    if (::rename(from.c_str(), to.c_str()) == 0) return 0;
    if (errno != EXDEV) return errno;
    const std::string growing = growing_name(to);
    int reason = S_ISLNK(info.st_mode) ? copy_link(from, growing)
                                       : copy_file(from, growing, info.st_mode & 0777, stopped);
    if (reason == 0 && ::rename(growing.c_str(), to.c_str()) != 0) reason = errno;
    if (reason != 0) {
        ::unlink(growing.c_str());
        return reason;
    }
    sync_folder(folder);
    if (::unlink(from.c_str()) == 0) return 0;
    reason = errno;
    ::unlink(to.c_str());
    return reason;
}

}  // namespace shoal
