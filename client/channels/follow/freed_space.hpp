#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>

namespace shoal::daemon {

/// Adds up the space that deleting some trees of one file system would free. Releases share files, so a file
/// counts only once all of its hard links have been added. Blocks that reflinks share count as free.
class FreedSpace {
  public:
    void add(const std::filesystem::path& path);
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  private:
    std::map<ino_t, nlink_t> links_;
    std::uint64_t bytes_ = 0;
};

}  // namespace shoal::daemon
