#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <thread>

namespace shoal::client {

/// Observes whether a flush of a whole file system advances. Such a flush also waits for the data of other
/// programs, so their writes count too.
class FlushWatch {
  public:
    /// @param device  st_dev of the file system
    /// @param root  has the directories `proc` and `sys`
    explicit FlushWatch(dev_t device, const std::filesystem::path& root = "/");

    /// Returns whether the block device has completed writes since the previous call. For a file system
    /// without one, it returns whether the machine has fewer unwritten pages than at any earlier call.
    bool has_advanced();

  private:
    std::filesystem::path device_statistics_;
    std::filesystem::path memory_statistics_;
    std::optional<std::uint64_t> sectors_written_;
    std::uint64_t fewest_unwritten_;
};

/// Starts a thread that calls `on_progress` about twice a second while the file system of `directory` writes
/// its backlog, behind which any call into it may wait. The thread ends when the result is destroyed.
[[nodiscard]] std::jthread watch_flush(const std::filesystem::path& directory,
                                       std::function<void()> on_progress);

}  // namespace shoal::client
