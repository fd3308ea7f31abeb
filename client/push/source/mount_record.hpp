#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "manifest/content_walk.hpp"

namespace shoal::client::push {

/// Tells a disk that has vanished from a source from files that were deleted. It keeps the mount points at
/// and below the source in ~/.cache/shoal/mounts, each with a few of its pushed files.
class MountRecord {
  public:
    /// @param source  a canonical path
    MountRecord(const std::filesystem::path& source, manifest::PathFilter filter);

    /// Throws Error (kFileSystem) if a recorded mount is gone, and so are most of its selected files.
    void require_present() const;
    /// Errors are ignored, because a push works without its cache.
    void save(const manifest::Walk& walk) const;

  private:
    /// Relative paths of files, by the relative path of their mount point.
    using Samples = std::map<std::string, std::vector<std::string>>;

    [[nodiscard]] Samples present_mounts() const;
    [[nodiscard]] bool is_selected(const std::string& file) const;

    std::filesystem::path source_;
    manifest::PathFilter filter_;
    std::filesystem::path file_;
    Samples known_;
};

}  // namespace shoal::client::push
