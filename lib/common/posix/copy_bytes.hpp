#pragma once

#include <sys/types.h>

#include <cstddef>

namespace shoal {

/// Like copy_file_range(2), but reads and writes the bytes itself where the kernel or the file system refuses
/// that call. It advances both offsets.
/// @return the number of bytes copied, which may be less than `bytes`; 0 at the end of `from`; -1 with errno
ssize_t copy_bytes(int from, off_t& from_offset, int to, off_t& to_offset, std::size_t bytes);

}  // namespace shoal
