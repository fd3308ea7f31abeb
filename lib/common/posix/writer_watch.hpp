#pragma once

#include <cstdint>
#include <string>

namespace shoal {

/// Notices through inotify(7) that a descriptor which could write to a file was closed on this machine. A
/// process that holds the file open itself thereby learns of other writers, whatever they did to its times.
/// If the kernel grants no watch, it notices nothing. Different objects may be used on different threads.
class WriterWatch {
  public:
    explicit WriterWatch(const std::string& path);
    WriterWatch(const WriterWatch&) = delete;
    WriterWatch& operator=(const WriterWatch&) = delete;
    ~WriterWatch();

    /// Returns whether that has happened since the previous call.
    bool saw_writer();

  private:
    int watch_ = -1;
    std::uint64_t events_ = 0;
};

}  // namespace shoal
