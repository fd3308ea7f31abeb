#pragma once

#include <set>

#include "client/daemon/torrents/engine_parts.hpp"

namespace shoal::daemon {

class TorrentStarter;

/// A torrent may have several copies on a host, such as the releases of two channels, but a session has each
/// info-hash only once. This class keeps the copy that needs the session most in it, and the others on
/// Standby.
class TorrentCopies {
  public:
    TorrentCopies(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

    /// Returns another copy whose files a download can start from, or null.
    [[nodiscard]] const Torrent* delivered_copy(const Torrent& torrent) const;
    /// Puts a joining torrent on Standby if another copy stays in the session. Returns whether it did.
    /// @param facts  null for a magnet link
    bool defers_to_copy(Torrent& torrent, const manifest::Manifest* facts);
    /// Puts the other copy that is in the session on Standby, if there is one.
    void make_way_for(const Torrent& torrent);
    /// Lets a copy on Standby join whatever its priority, unless the other one is being delivered or moved.
    void join_instead(Torrent& torrent);
    /// Lets those copies join that now have the highest priority.
    void poll_standby();

  private:
    [[nodiscard]] Torrent* joined_copy(const Torrent& torrent) const;

    EngineParts& parts_;
    TorrentStarter& starter_;
    std::set<TorrentNumber> standing_by_;
};

}  // namespace shoal::daemon
