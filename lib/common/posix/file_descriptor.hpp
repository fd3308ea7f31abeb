#pragma once

#include <unistd.h>

#include <utility>

namespace shoal {

/// An open file, socket or the like that is closed with its owner. Negative: none.
class FileDescriptor {
  public:
    explicit FileDescriptor(int fd = -1) : fd_(fd) {}
    FileDescriptor(FileDescriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
    FileDescriptor& operator=(FileDescriptor&& other) noexcept {
        std::swap(fd_, other.fd_);
        return *this;
    }
    ~FileDescriptor() { close(); }

    [[nodiscard]] int get() const { return fd_; }
    /// Gives it up without closing it.
    [[nodiscard]] int release() { return std::exchange(fd_, -1); }
    /// The result of close(2): where a network file system reports a failed write.
    int close() { return fd_ < 0 ? 0 : ::close(std::exchange(fd_, -1)); }

  private:
    int fd_;
};

}  // namespace shoal
