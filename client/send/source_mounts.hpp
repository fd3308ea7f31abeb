#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Tells a disk that has vanished from a source from files that were deleted, with a record of the source's
/// file systems. One counts as lost if it was unmounted and most of the files that were sent from it are
/// missing. A watcher also notices one that was replaced. Other commands accept that, because a job may get a
/// new volume for each run.
class SourceMounts {
  public:
    /// Returns the channel's last release, or null if that is unknown.
    using LastRelease = std::function<const manifest::Manifest*()>;
    struct Channel {
        std::filesystem::path record;  ///< it describes the source that was published last
        bool watching = false;
        LastRelease last_release;
        std::function<void(const std::string&)> warn;
    };

    /// For a push, whose record is in ~/.cache/shoal/mounts.
    /// @param source  outlives this object; its content is a canonical path
    explicit SourceMounts(const manifest::CreateOptions& source);
    /// The content of a channel's `source` may change between calls.
    SourceMounts(const manifest::CreateOptions& source, Channel channel);

    /// Throws Error (kFileSystem) if a file system is lost. Call it after the walk, which triggers
    /// automounts.
    void require_present();
    /// Records the file systems that require_present() found, or else the present ones. A failure is only a
    /// warning, and a push ignores it.
    /// @param walk  a push records a few files of each mount, because it has no last release
    void save(const manifest::Walk& walk = {});

  private:
    struct FileSystem {
        bool mounted = false;                ///< the directory is its mount point
        std::string identifier{};            ///< only for a channel: "TYPE MOUNT-POINT/ FSID"
        std::vector<std::string> samples{};  ///< only for a push: paths below the source
        bool operator==(const FileSystem&) const = default;
    };
    /// By absolute directories that end with a slash, so that a prefix is an ancestor.
    using Record = std::map<std::string, FileSystem>;

    [[nodiscard]] bool is_push() const { return !channel_.last_release; }
    [[nodiscard]] std::string top() const { return source_.content / ""; }
    [[nodiscard]] Record present() const;
    [[nodiscard]] bool has_most_files(const std::string& directory, const FileSystem& known) const;

    const manifest::CreateOptions& source_;
    Channel channel_;  ///< a push has only its `record`
    Record known_;
    Record found_;
    bool stored_ = false;
};

}  // namespace shoal::client
