#pragma once

#include <memory>
#include <optional>
#include <string>

#include "client/content/background_check.hpp"
#include "client/swarm/swarm.hpp"

namespace shoal::client {

/// Watches the files of a complete torrent in a swarm. When one is touched, it pauses the torrent and hashes
/// the content in the background, because peers ban a sender of wrong pieces.
class ServedTorrent {
  public:
    /// Returns the result of recheck_served(), or null if touched content counts as changed without a read.
    using Recheck = std::function<BackgroundCheck::Work()>;
    struct Change {
        std::string what;      ///< names the file
        bool matches = false;  ///< the content is the same, and is served again
    };

    ServedTorrent(Swarm& swarm, TorrentId torrent, ContentWatch watch, Recheck recheck)
        : swarm_(swarm), torrent_(torrent), watch_(std::move(watch)), recheck_(std::move(recheck)) {}

    /// Compares the stamps of the next files, at most of so many.
    void poll_files(std::size_t max_files);
    /// Takes a failure that has `content_changed`.
    void on_failed(const TorrentFailed& failure);
    /// Returns the result of a check once. Throws Error if the content cannot be read.
    std::optional<Change> poll_check();

    /// It is paused until poll_check() has a result.
    [[nodiscard]] bool is_suspect() const { return !change_.empty(); }
    /// Null unless the content is being hashed.
    [[nodiscard]] const BackgroundCheck* check() const { return check_.get(); }

  private:
    /// @param change  empty: nothing has changed
    void suspect(std::string change);

    Swarm& swarm_;
    TorrentId torrent_;
    ContentWatch watch_;
    Recheck recheck_;
    std::string change_;
    std::unique_ptr<BackgroundCheck> check_;
    bool was_rechecked_ = false;
};

/// The error for a Change that does not match.
Error changed_while_seeded(const std::filesystem::path& content, const std::string& change);

}  // namespace shoal::client
