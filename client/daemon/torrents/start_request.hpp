#pragma once

#include <string>
#include <vector>

#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Decides whether a torrent that the user starts joins the swarm, resumes or begins an update.
class StartRequest {
  public:
    StartRequest(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

    /// Carries out the user's request to start a torrent, which also permits it to repair its content.
    /// @return the existing files that this request has newly permitted it to replace if they differ
    std::vector<std::string> start(Torrent& torrent);

  private:
    /// Makes a torrent begin again if what it knows of its files cannot be trusted.
    void discard_stale_state(Torrent& torrent);
    /// Returns false if the torrent still does not fit on its disk.
    bool rejoin(Torrent& torrent);
    std::vector<std::string> start_update(Torrent& torrent);
    std::vector<std::string> resume(Torrent& torrent);
    /// Returns false, and stops the torrent, if the rest of its download does not fit on its disk.
    bool reserve_space(Torrent& torrent);

    EngineParts& parts_;
    TorrentStarter& starter_;
};

}  // namespace shoal::daemon
