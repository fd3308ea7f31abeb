#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/channels/publish/release_content.hpp"
#include "client/channels/publish/settled_files.hpp"
#include "client/send/seeder.hpp"

namespace shoal::client {

/// What decides whether the snapshot of a release stays.
struct SnapshotUse {
    std::size_t newer = 0;  ///< the number of later releases
    std::chrono::steady_clock::duration superseded_for{};
    std::chrono::steady_clock::duration idle_for{};  ///< since it was superseded or last had a peer
    std::uint64_t deleted_bytes = 0;                 ///< that it holds and the source no longer has
    std::chrono::steady_clock::duration deleted_for{};
    std::uint64_t free_bytes = 0;
};

/// @param keep  the channel's number of releases
/// @param blocked  the next release cannot be published now
bool keeps_snapshot(const SnapshotUse& use, std::size_t keep, bool blocked);

/// Owns the snapshots of a watched directory, whether the local daemon or this process serves them.
class ServedReleases {
  public:
    using Clock = std::chrono::steady_clock;

    ServedReleases(std::string channel, std::filesystem::path source, Seeder& seeder,
                   ReleaseContent::FindDaemon find_daemon, Warn warn);

    /// Keeps the snapshot of the next release, whose files a retry needs if publishing fails.
    /// @param copied  files whose space the source frees by itself
    void prepare(const Seed& seed, const SettledSelection& selection, const std::set<std::string>& copied);
    /// Makes the prepared snapshot the newest release, and seeds it unless the daemon does.
    void publish(const Seed& seed, bool by_daemon);
    /// Deletes the snapshots that keeps_snapshot() rejects, and seeds the newest if the daemon has lost it.
    void maintain(const std::set<DataIdentity>& present, std::size_t keep, bool blocked);
    /// Deletes the snapshots of superseded releases and of earlier runs, for a full disk.
    void drop_superseded();

  private:
    struct Release {
        std::string hash;  ///< empty until it is published
        std::filesystem::path directory;
        std::shared_ptr<ContentSnapshot> snapshot{};                 ///< null: an earlier run made it
        std::vector<std::pair<DataIdentity, std::uint64_t>> data{};  ///< with sizes
        std::size_t number = 0;                                      ///< counts this run's releases from 1
        Clock::time_point superseded_at = Clock::now();
        Clock::time_point wanted_at = Clock::now();
        Clock::time_point intact_at = Clock::now();  ///< when it last held no deleted data
    };

    /// Lists the daemon's torrents, and adopts the snapshots that earlier runs left with it.
    void ask_daemon();
    void adopt(const LocalDaemon::Place& place);
    [[nodiscard]] bool has_peers(const Release& release) const;
    void drop_if(const std::function<bool(Release&)>& unwanted);

    std::string channel_;
    std::filesystem::path source_;
    Seeder& seeder_;
    ReleaseContent::FindDaemon find_daemon_;
    Warn warn_;
    std::list<Release> releases_;  ///< oldest first
    std::size_t published_ = 0;
    std::string newest_hash_;
    std::optional<Seed> with_daemon_;  ///< the newest release, while the daemon serves it
    std::optional<LocalDaemon> daemon_;
    std::vector<LocalDaemon::Place> places_;
    bool adopt_ = true;  ///< between releases, an unknown snapshot may be another command's current release
};

}  // namespace shoal::client
