#include "client/content/copy_range.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

/// For file systems that leave copying to us. Returns how much it was, -1 for errno.
ssize_t copy_some(int from, off_t& from_offset, int to, off_t& to_offset, std::size_t bytes) {
    constexpr std::size_t kMost = 1 << 20;
    std::vector<char> buffer(std::min(bytes, kMost));
    const ssize_t read = ::pread(from, buffer.data(), buffer.size(), from_offset);
    if (read <= 0) return read;
    const ssize_t written = ::pwrite(to, buffer.data(), static_cast<std::size_t>(read), to_offset);
    if (written < 0) return written;
    from_offset += written;
    to_offset += written;
    return written;
}

}  // namespace

bool clone_file(int from, int to) {
    return ::ioctl(to, FICLONE, from) == 0;
}

void copy_range(const std::filesystem::path& from, std::uint64_t from_offset, const std::filesystem::path& to,
                std::uint64_t to_offset, std::uint64_t bytes) {
    make_directories(to.parent_path());
    const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
    if (source.get() < 0) throw file_error(from.string(), errno);
    const FileDescriptor target(::open(to.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
    if (target.get() < 0) throw file_error(to.string(), errno);
    auto read_at = static_cast<off_t>(from_offset);
    auto write_at = static_cast<off_t>(to_offset);
    bool by_system = true;
    while (bytes > 0) {
        const ssize_t copied =
            by_system ? ::copy_file_range(source.get(), &read_at, target.get(), &write_at, bytes, 0)
                      : copy_some(source.get(), read_at, target.get(), write_at, bytes);
        if (copied < 0 && errno == EINTR) continue;
        if (copied < 0 && by_system && errno != ENOSPC && errno != EIO && errno != EDQUOT) {
            by_system = false;
            continue;
        }
        if (copied < 0) throw file_error(to.string(), errno);
        if (copied == 0) return;  // it got shorter meanwhile
        bytes -= static_cast<std::uint64_t>(copied);
    }
}

}  // namespace shoal::client
