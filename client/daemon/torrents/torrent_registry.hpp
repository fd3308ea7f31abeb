#pragma once

#include <map>
#include <vector>

#include "client/daemon/torrents/torrent_merger.hpp"

namespace shoal::daemon {

/// Loads, adds and removes torrents, and keeps the TorrentTable and the StateStore in agreement.
class TorrentRegistry {
  public:
    TorrentRegistry(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

    /// Loads the stored torrents, and finishes the removals that a kill interrupted.
    void load();
    /// Waits until the disk has the recently downloaded content. Returns false if that fails.
    bool sync_recent_content();
    // See Engine.
    AddResult add(const AddRequest& request);
    std::map<TorrentNumber, std::string> add_together(const std::function<void()>& adds);
    void remove(TorrentNumber number, bool delete_content);

  private:
    /// Gives a release the rate limits and the priority of the previous one of its channel.
    void inherit_limits(TorrentSettings& settings) const;
    void load_one(TorrentNumber number, bool power_failed);
    /// Returns whether a power failure may have lost pieces that the record claims.
    [[nodiscard]] bool may_have_lost(const TorrentRecord& record) const;
    /// Stores that the torrent is being removed. Returns false if that fails.
    bool note_removal(Torrent& torrent);
    /// Deletes the content of a torrent that is not in the swarm.
    /// Returns why the content at the torrent's destination must not be deleted, or null.
    [[nodiscard]] const char* reason_to_keep(const Torrent& torrent) const;
    /// Starts the deletion. The session deletes the files of a joined torrent when that leaves.
    void begin_deletion(Torrent& torrent);
    /// Returns why a file is left, or an empty string.
    std::string remove_content(Torrent& torrent, const manifest::Manifest& facts) const;
    void finish_removal(Torrent& torrent);
    /// Destroys `torrent`.
    void forget(const Torrent& torrent);

    EngineParts& parts_;
    TorrentStarter& starter_;
    std::map<std::string, TorrentSettings> removed_releases_;  ///< the last one of each channel
    TorrentMerger merger_{parts_, starter_};
    std::vector<TorrentNumber>* added_together_ = nullptr;  ///< the torrents that add_together() has to save
};

}  // namespace shoal::daemon
