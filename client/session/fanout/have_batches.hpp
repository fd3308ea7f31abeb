#pragma once

#include <functional>
#include <libtorrent/peer_connection_handle.hpp>
#include <optional>
#include <unordered_map>
#include <vector>

#include "client/policy/have_turns.hpp"
#include "client/policy/types.hpp"
#include "client/session/internals/send_hold.hpp"

namespace shoal::client {

/// Tells idle neighbours of several pieces in one packet. On libtorrent's network thread alone.
///
/// libtorrent sends each HAVE to each neighbour at once: up to sixty packets a piece, which each wake a host
/// and are acknowledged. Only three of those neighbours can fetch the piece. So the others are told in turns.
class HaveBatches {
  public:
    /// Messages may wait for a peer that is idle, or that imports.
    struct Activity {
        bool is_idle = false;
        std::optional<policy::ZoneId> imports_into;  ///< the peer's zone, if it only imports from this host
    };

    void add(policy::PeerId peer, const libtorrent::peer_connection_handle& connection);
    void remove(policy::PeerId peer);

    /// From now on, messages wait for each peer whose activity allows it.
    void hold(const std::function<Activity(policy::PeerId)>& activity_of);
    /// What waits for the peer is sent, and so is all that follows until the next hold().
    void release(policy::PeerId peer);
    /// The same for the peers whose turn it is.
    void release_due();
    [[nodiscard]] policy::HaveTurns& turns() { return turns_; }

  private:
    void open(policy::PeerId peer);

    std::unordered_map<policy::PeerId, SendHold> holds_;
    std::vector<policy::PeerId> open_;
    policy::HaveTurns turns_;  ///< of those that are held
};

}  // namespace shoal::client
