#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_snapshot.hpp"
#include "client/content/content_watch.hpp"
#include "client/publish/channel_file.hpp"
#include "client/seeding/seeding.hpp"
#include "client/swarm/swarm.hpp"

namespace shoal::client {

/// Keeps the snapshots of the last releases, and seeds those that no daemon serves. Its session starts when
/// the first one needs it.
class ReleaseSeeder {
  public:
    ReleaseSeeder(const SeedingOptions& options, const Job& job, Warn warn);

    /// Makes this the newest release, and drops the oldest beyond `keep`.
    void add(std::string manifest, std::shared_ptr<ContentSnapshot> snapshot, std::size_t keep);
    /// Seeds the newest release from this process, unless it does so already. Throws Error.
    void seed_newest();
    /// The info-hash of the newest release if it was left to a daemon, otherwise empty.
    [[nodiscard]] std::string left_to_daemon() const;
    /// @param items  the newest release's head, for peers and the DHT
    void set_items(std::vector<std::string> items);
    /// Returns after `time`, or when a stop is requested. Throws Error (kUsage) if it cannot listen.
    void wait(std::chrono::milliseconds time);
    [[nodiscard]] std::uint64_t uploaded() const;

  private:
    struct Release {
        std::string manifest;  ///< empty once it was given to the session
        std::string info_hash;
        std::shared_ptr<ContentSnapshot> snapshot;
        std::optional<ContentWatch> watch;
        std::optional<TorrentId> torrent;
    };

    void stop_seeding(Release& release);

    const SeedingOptions& options_;
    const Job& job_;
    Warn warn_;
    std::deque<Release> releases_;
    std::vector<std::string> items_;
    std::chrono::steady_clock::time_point put_items_at_;
    std::uint64_t uploaded_ = 0;    ///< by torrents that were removed
    std::unique_ptr<Swarm> swarm_;  ///< ends before the snapshots are deleted
};

}  // namespace shoal::client
