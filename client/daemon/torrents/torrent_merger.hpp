#pragma once

#include <string>

#include "client/daemon/torrents/torrent_sources.hpp"
#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Gives a torrent that is added again the trackers, web seeds and metadata that it lacks. They are stored in
/// its manifest, or in its magnet link while it has none. New trackers come first, because a session may
/// announce only to the first tier that answers (BEP 12).
class TorrentMerger {
  public:
    TorrentMerger(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

    /// Throws Error if an extended manifest cannot be stored, or a manifest contradicts the magnet link.
    Merged merge(Torrent& torrent, const AddRequest& request);

  private:
    /// Moves the trackers outside the closed fleet from `added` to the ignored URLs of `merged`.
    void ignore_foreign_trackers(TorrentSources& added, Merged& merged) const;
    /// @param manifest  with all sources that the torrent is to have
    void add_metadata(Torrent& torrent, const std::string& manifest);
    void extend_magnet(Torrent& torrent, const TorrentSources& added);
    void extend_manifest(Torrent& torrent, const std::string& manifest, const TorrentSources& added,
                         const TorrentSources& known);

    EngineParts& parts_;
    TorrentStarter& starter_;
};

}  // namespace shoal::daemon
