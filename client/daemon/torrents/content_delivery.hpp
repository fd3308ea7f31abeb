#pragma once

#include <vector>

#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Moves complete content, and files that were chosen later, from the staging directory to their place. The
/// order of its renames and state writes is what lets ContentPlaces::inspect() recover after a crash.
class ContentDelivery {
  public:
    ContentDelivery(StateStore& store, client::Swarm& swarm, StateSaver& saver, ContentPlaces& places,
                    StagingPool& staging, TorrentOutcomes& outcomes, TorrentStarter& starter,
                    const SessionSettings& settings, Clock clock);

    /// Applies `record.file_choices`.
    void choices_changed(Torrent& torrent);
    /// Delivers what is complete once the swarm has answered the last flush.
    void flushed(Torrent& torrent);
    /// The swarm has the content's final path. Returns whether the content is watched already.
    bool content_moved(Torrent& torrent, const Delivering& delivery);
    void file_placed(Torrent& torrent, const client::FilePlaced& placed);
    /// Ends a failed delivery or move, and applies the file choices that were made meanwhile.
    void abort(Torrent& torrent);

  private:
    Delivering deliver(Torrent& torrent);
    /// Puts the complete files that were chosen later beside the rest.
    void deliver_awaited(Torrent& torrent);
    /// Stops the torrents that own its place.
    void take_over_place(Torrent& torrent);
    /// Fails the torrent because `path` exists and must not be replaced.
    void fail_occupied(Torrent& torrent, const std::filesystem::path& path);
    void announce_done(Torrent& torrent, const manifest::Manifest* facts = nullptr);
    [[nodiscard]] client::OldContent old_content(const TorrentRecord& record) const;

    StateStore& store_;
    client::Swarm& swarm_;
    StateSaver& saver_;
    ContentPlaces& places_;
    StagingPool& staging_;
    TorrentOutcomes& outcomes_;
    TorrentStarter& starter_;
    const SessionSettings& settings_;
    Clock clock_;
};

}  // namespace shoal::daemon
