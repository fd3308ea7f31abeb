#pragma once

#include <sys/uio.h>

#include <cstdint>
#include <span>

namespace shoal::client::disk {

/// A writable mapping of a whole file. Buffered writes to one file take its inode lock, so several threads
/// write no faster than one. Writes through a mapping need more processor time, but run in parallel.
class WritableMapping {
  public:
    /// Maps nothing unless the file system is ext4, XFS or tmpfs. Others make no promise that mapped and
    /// ordinary writes to one file can be mixed safely.
    WritableMapping(int descriptor, std::int64_t size);
    WritableMapping(const WritableMapping&) = delete;
    WritableMapping& operator=(const WritableMapping&) = delete;
    ~WritableMapping();

    /// For any thread. A full disk or a truncated file raises no signal.
    /// @return false if not all was written. An ordinary write then succeeds or reports the reason.
    [[nodiscard]] bool write(std::int64_t offset, std::span<const iovec> parts, std::int64_t bytes) const;

  private:
    char* data_ = nullptr;
    std::int64_t size_;
};

}  // namespace shoal::client::disk
