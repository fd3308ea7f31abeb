#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "client/channels/publish/channel_file.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Tells a lost disk from deleted files. It records in a file which file systems hold a watched directory.
/// Their identifiers may also change with a reboot, so one counts as lost only if most of its published files
/// are missing too.
class SourceMounts {
  public:
    /// Returns the channel's last release, or null if that is unknown.
    using LastRelease = std::function<const manifest::Manifest*()>;

    SourceMounts(std::filesystem::path file, Warn warn);

    /// Throws Error (kFileSystem) if a file system of this canonical directory is lost.
    void require_present(const std::filesystem::path& root, const LastRelease& last_release);

  private:
    std::filesystem::path file_;
    Warn warn_;
    std::map<std::string, std::string> known_;  ///< identifiers, for the directory and the mounts below it
    bool stored_ = false;
};

}  // namespace shoal::client
