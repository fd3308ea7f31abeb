#pragma once

#include <string>

#include "client/daemon/api/audit_control.hpp"
#include "client/daemon/torrents/torrent_starter.hpp"

namespace shoal::daemon {

/// Decides when to read content that may not be the torrent's own, and acts on the result.
class ContentVerifier {
  public:
    ContentVerifier(EngineParts& parts, TorrentStarter& starter) : parts_(parts), starter_(starter) {}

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
    /// Takes the result of an inspection: accepts the content, replaces it, or fails the torrent.
    void inspected(Torrent& torrent, const Inspecting& inspection);
    /// Starts a check that had to wait for the end of a delivery, if that has come.
    void delivery_advanced(Torrent& torrent);

  private:
    /// @param differs  describes a difference that pieces do not show
    void reject(Torrent& torrent, const std::string& change, const std::string& differs);
    /// Does nothing if somebody has written to the files.
    void record_damage(Torrent& torrent, const std::string& seen);

    EngineParts& parts_;
    TorrentStarter& starter_;
    std::uint64_t damaged_pieces_ = 0;
};

}  // namespace shoal::daemon
