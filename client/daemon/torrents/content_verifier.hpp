#pragma once

#include <string>

#include "client/daemon/api/audit_control.hpp"
#include "client/daemon/torrents/content_delivery.hpp"

namespace shoal::daemon {

/// Has the swarm check content that may not be the torrent's own, and acts on the result.
class ContentVerifier {
  public:
    ContentVerifier(EngineParts& parts, TorrentStarter& starter, ContentDelivery& delivery)
        : parts_(parts), starter_(starter), delivery_(delivery) {}

    /// Carries out the user's request to verify a torrent.
    void verify(Torrent& torrent);
    /// Serves nothing until all of the content has been read again. `seen` describes the change.
    void content_changed(Torrent& torrent, const std::string& seen);
    /// Like content_changed(), after a read. If nobody has written to the files, they are repaired.
    void damage_found(Torrent& torrent, const std::string& seen);
    /// See AuditItem::prepare.
    [[nodiscard]] ContentCheck prepare_check(TorrentNumber number);
    /// Since the start. Several pieces that one check finds count once.
    [[nodiscard]] std::uint64_t damaged_pieces() const { return damaged_pieces_; }
    /// See Engine::content_touched().
    void content_touched(Torrent& torrent);
    /// Once the check of foreign content has ended: accepts the content, replaces it, or fails the torrent.
    void evaluate_check(Torrent& torrent);
    /// The swarm has looked at the files of a joining torrent. Starts a check that had to wait for that.
    void joined(Torrent& torrent);
    /// Starts a check that had to wait for the end of a delivery, if that has come.
    void delivery_advanced(Torrent& torrent);

  private:
    void recheck(Torrent& torrent);
    /// Does nothing if somebody has written to the files.
    void record_damage(Torrent& torrent, const std::string& seen);

    EngineParts& parts_;
    TorrentStarter& starter_;
    ContentDelivery& delivery_;
    std::uint64_t damaged_pieces_ = 0;
};

}  // namespace shoal::daemon
