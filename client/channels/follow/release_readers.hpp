#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace shoal::daemon {

/// Finds out which releases in a channel's directory other programs use. A working directory, an executable
/// or an open file counts if /proc shows it, which it does only to root and to the process's own user. A bind
/// mount, such as a container's volume, counts for every process that /proc lists, and in the node's mount
/// table, which the Helm chart provides as /run/shoal-node/mountinfo. Any program can instead
/// hold a flock(2) on the directory that `current` led to.
class ReleaseReaders {
  public:
    explicit ReleaseReaders(std::filesystem::path channel_folder) : folder_(std::move(channel_folder)) {}

    /// @param content  below the channel's directory: "43/today"
    /// @param now      in seconds; /proc is read once for each value
    [[nodiscard]] bool is_in_use(const std::string& content, std::int64_t now);
    /// Returns whether /proc hides the processes of other users, so that any release may be mounted.
    [[nodiscard]] static bool are_mounts_hidden();

  private:
    std::filesystem::path folder_;
    std::optional<std::int64_t> scanned_at_;
    std::set<std::string> open_;  ///< entries of the channel's directory
};

}  // namespace shoal::daemon
