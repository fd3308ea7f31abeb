#pragma once

#include <exception>
#include <string>

#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Gives a torrent another directory at the user's request.
class ContentMover {
  public:
    ContentMover(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

    /// See Engine::relocate().
    void relocate(Torrent& torrent, const std::string& folder, bool move);
    /// The swarm has moved the files to `folder`.
    void content_moved(Torrent& torrent, Relocating& move, const std::filesystem::path& folder);
    /// Takes the result of a FinishingMove torrent's job.
    void resumed_move_ended(Torrent& torrent, const std::exception_ptr& failure);

  private:
    /// A magnet link without metadata has no content to move or to find.
    void redirect_magnet(Torrent& torrent, const std::string& folder);
    /// Completes a move to `folder` with the links and empty directories that the swarm does not know.
    void move_tree_entries(const Torrent& torrent, const std::string& folder) const;

    EngineParts& parts_;
    TorrentStarter& starter_;
};

}  // namespace shoal::daemon
