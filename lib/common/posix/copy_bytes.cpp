#include "common/posix/copy_bytes.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>

namespace shoal {

ssize_t copy_bytes(int from, off_t& from_offset, int to, off_t& to_offset, std::size_t bytes) {
    const ssize_t copied = ::copy_file_range(from, &from_offset, to, &to_offset, bytes, 0);
    if (copied >= 0 || errno == EINTR || errno == ENOSPC || errno == EIO || errno == EDQUOT) return copied;
    constexpr std::size_t kMaxBytes = 1 << 20;
    std::vector<char> buffer(std::min(bytes, kMaxBytes));
    const ssize_t read = ::pread(from, buffer.data(), buffer.size(), from_offset);
    if (read <= 0) return read;
    const ssize_t written = ::pwrite(to, buffer.data(), static_cast<std::size_t>(read), to_offset);
    if (written < 0) return written;
    from_offset += written;
    to_offset += written;
    return written;
}

}  // namespace shoal
