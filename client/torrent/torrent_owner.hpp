#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/torrent/torrent.hpp"

namespace shoal::client {

/// What differs between commands: where a torrent's manifest and progress are stored, how the user is told,
/// and what is permitted. The Engine does not use a torrent after one of these calls has destroyed it.
class TorrentOwner {
  public:
    virtual ~TorrentOwner() = default;

    /// Runs each step of the torrent, and decides what an exception from it stops.
    virtual void guarded(Torrent& /*torrent*/, const std::function<void()>& step) { step(); }
    /// Takes the events that the Engine has no answer to, such as a failure that no repair helps.
    virtual void on_event(Torrent& torrent, const Event& event) = 0;

    // Serving.
    /// Whether all wanted files are verified and at their final path.
    [[nodiscard]] virtual bool serves(const Torrent& torrent) const { return torrent.watch != nullptr; }
    /// Whether a change to its files has to be noticed now.
    [[nodiscard]] virtual bool is_in_use(const Torrent& /*torrent*/) const { return true; }
    /// Nothing may be sent until Engine::inspect() has ended.
    /// @param is_damaged  a piece was read, and differs from its hash
    virtual void content_changed(Torrent& torrent, const std::string& seen, bool is_damaged) = 0;
    virtual void inspected(Torrent& torrent, Inspecting ended) = 0;

    // Downloading, which an owner that only serves need not override.
    /// Null while it is unknown, or if it cannot be read.
    [[nodiscard]] virtual std::shared_ptr<const manifest::Manifest> manifest_of(const Torrent&) const {
        return nullptr;
    }
    virtual void warn(Torrent& /*torrent*/, const std::string& /*message*/) {}
    /// The session has all wanted pieces. Returns whether deliver() is to follow their flush.
    virtual bool finished(Torrent& /*torrent*/) { return false; }
    /// It is Flushing, and all verified pieces are in its files.
    virtual void deliver(Torrent& /*torrent*/) {}
    /// Its unchecked pieces have been hashed, and are right.
    virtual void pieces_checked(Torrent& /*torrent*/) {}
    /// It has left the swarm, and is to join again.
    /// @param have  nothing: the staging directory must be opened again, and its files hashed
    virtual void rejoin(Torrent& /*torrent*/, const std::optional<std::vector<bool>>& /*have*/) {}
};

}  // namespace shoal::client
