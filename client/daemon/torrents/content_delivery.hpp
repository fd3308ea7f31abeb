#pragma once

#include <set>
#include <string>

#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Decides when a torrent's Destination delivers, and then gives the swarm the final paths and stores the
/// state. The order of these steps is what lets Destination::recover() work after a crash.
class ContentDelivery {
  public:
    ContentDelivery(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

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
    /// Returns whether the content is still on its way to stable storage. The torrent is flushed again when
    /// that ends.
    bool awaits_disk(Torrent& torrent, Flushing& flushing);
    /// Returns whether the staged files are still being compared with the directory that they replace. The
    /// torrent is flushed again when that ends.
    bool awaits_comparison(Torrent& torrent, const manifest::Manifest& facts, Flushing& flushing);
    /// Returns false if the files are not ready, or the torrent has failed.
    bool deliver(Torrent& torrent, const manifest::Manifest& facts, Flushing flushing);
    /// Stops the torrents that own its place.
    void take_over_place(Torrent& torrent);
    void announce_done(Torrent& torrent, const manifest::Manifest* facts = nullptr);

    EngineParts& parts_;
    TorrentStarter& starter_;
    /// Directories that have received content since their last fsync. One call serves many small torrents.
    std::set<std::string> unstored_renames_;
};

}  // namespace shoal::daemon
