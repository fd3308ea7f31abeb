#pragma once

#include <unordered_map>

#include "common/base/mutex.hpp"
#include "tracker/channels/channel_table.hpp"
#include "tracker/web/registration.hpp"

namespace shoal::tracker {

class AccessControl;
class SwarmTable;

/// Registers torrents for operators and for channels, in the swarm table and the allow list. Thread-safe.
class TorrentRegistry {
  public:
    TorrentRegistry(SwarmTable& swarms, AccessControl& access, const ChannelTable& channels)
        : swarms_(swarms), access_(access), channels_(channels) {}

    void add(const Registration& torrent, UnixSeconds now);
    void add(const channel::Release& release, UnixSeconds now);
    /// Returns false if the torrent was not registered.
    bool remove(const InfoHash& info_hash, UnixSeconds now);
    /// Unregisters the releases that no channel keeps and that have no peers. Call it once a second.
    void remove_unused_releases(UnixSeconds now);

  private:
    bool unregister(const InfoHash& info_hash, UnixSeconds now) SHOAL_REQUIRES(mutex_);

    SwarmTable& swarms_;
    AccessControl& access_;
    const ChannelTable& channels_;
    Mutex mutex_;
    std::unordered_map<InfoHash, UnixSeconds> unused_since_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
