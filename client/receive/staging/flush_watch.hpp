#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <optional>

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

}  // namespace shoal::client
