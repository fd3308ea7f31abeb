#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "client/content/content_snapshot.hpp"
#include "client/content/content_watch.hpp"
#include "client/publish/channel_file.hpp"
#include "client/publish/local_daemon.hpp"
#include "common/posix/stop_signal.hpp"
#include "manifest/create.hpp"

namespace shoal::client {

/// What a publisher has given us to publish, and who serves it: the daemon of this machine, or we. It is a
/// snapshot where the file system can make one, else the publisher's own files. The daemon serves as many
/// snapshots of a channel as the channel keeps releases. What was not published goes with this object.
class ReleaseContent {
  public:
    using FindDaemon = std::function<std::optional<LocalDaemon>()>;

    /// @param create  its content is replaced by what is to be hashed
    ReleaseContent(manifest::CreateOptions& create, Warn warn, FindDaemon find_daemon,
                   const ContentSnapshot::EarlierCopy& earlier = nullptr);
    /// For a snapshot that the caller has taken of `source`.
    ReleaseContent(std::filesystem::path source, std::shared_ptr<ContentSnapshot> snapshot, Warn warn,
                   FindDaemon find_daemon);
    ReleaseContent(const ReleaseContent&) = delete;
    ReleaseContent& operator=(const ReleaseContent&) = delete;
    ~ReleaseContent();

    /// Where we are to serve it from, if no daemon does.
    [[nodiscard]] const std::filesystem::path& path() const { return path_; }
    /// Once it was hashed: from now on a change is noticed.
    void watch(const manifest::Manifest& manifest);
    [[nodiscard]] const std::optional<ContentWatch>& watched() const { return watch_; }
    /// Throws Error (kMismatch) where somebody has written to it since.
    void require_unchanged();
    /// Returns when the daemon serves it; false where there is none that can. Throws Error: kInterrupted,
    /// kMismatch.
    bool hand_over(const std::string& manifest, const std::string& channel, const StopSignal& stop);
    /// May the publisher's own files change from now on?
    [[nodiscard]] bool source_is_free() const;
    /// For a daemon that serves it: it goes on. Older snapshots go.
    /// @param keep  releases
    void published(const std::string& channel, std::size_t keep);

  private:
    void remove_leftovers(const std::filesystem::path& directory) const;

    std::filesystem::path source_;
    Warn warn_;
    FindDaemon find_daemon_;
    std::shared_ptr<ContentSnapshot> snapshot_;
    std::filesystem::path path_;
    std::optional<ContentWatch> watch_;
    std::optional<LocalDaemon> daemon_;  ///< where it serves the content
    std::filesystem::path served_in_;    ///< the folder that it does so from
};

}  // namespace shoal::client
