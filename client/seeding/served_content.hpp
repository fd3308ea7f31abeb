#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_watch.hpp"
#include "client/output/report.hpp"
#include "client/swarm/swarm.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Content that is known to be complete.
struct Seed {
    std::string manifest;           ///< bytes of the .torrent
    std::filesystem::path content;  ///< the file or folder itself, whatever its name
    /// From when the content was known to be right; none: that is now.
    std::optional<ContentWatch> watch = std::nullopt;
};

ContentFacts facts_of(const manifest::Manifest& manifest);

/// Throws Error (kFileSystem) if nothing is there.
std::filesystem::path canonical_content(const std::filesystem::path& path);

/// Loads a torrent, sets the job's facts and hashes the content. Throws Error: kMismatch if the content is
/// not the torrent's.
/// @param path  the content, or the folder that holds it under its own name
Seed verify_seed(const std::string& torrent, const std::filesystem::path& path, Job& job);

/// The content that is served, and whether it is still what was verified.
class ServedContent {
  public:
    /// @param manifest  the seed's, parsed
    ServedContent(const Job& job, Seed seed, const manifest::Manifest& manifest);

    [[nodiscard]] const ContentFacts& facts() const { return job_.facts; }
    /// @param peers  "HOST:PORT" each, to connect to at once
    TorrentId add_to(Swarm& swarm, const std::vector<std::string>& peers) const;

    /// Looks at some of its files, and reads all of them where one is not as it was. Throws Error (kMismatch)
    /// where it is not the content any more.
    void look(Swarm& swarm, TorrentId torrent);
    /// What the swarm failed with: throws it, unless all was read and is still the same.
    void failed(Swarm& swarm, const TorrentFailed& failure);

    // The steps of those two, for a caller that must not block while the content is read.
    /// These name a file that may have changed, or return an empty string. Other failures are thrown.
    std::string poll_change();
    std::string change_behind(const TorrentFailed& failure);
    struct Recheck {
        ContentWatch watch;      ///< from before the content was read
        std::string difference;  ///< empty if the content still matches
    };
    /// Reads all of the content, while the torrent is paused. For any thread.
    [[nodiscard]] Recheck recheck(const manifest::CreateProgressFunction& progress) const;
    void resume(Swarm& swarm, TorrentId torrent, Recheck passed);

  private:
    /// @param seen  what makes us doubt; empty: nothing
    void verify(Swarm& swarm, TorrentId torrent, const std::string& seen);

    Job job_;
    std::string manifest_bytes_;
    std::filesystem::path path_;
    ContentWatch watch_;
    bool rechecked_ = false;
};

}  // namespace shoal::client
