#pragma once

#include <cstddef>
#include <functional>
#include <libtorrent/peer_connection_handle.hpp>
#include <unordered_map>
#include <vector>

#include "client/swarm/plugin/send_hold.hpp"
#include "client/swarm/policy/types.hpp"

namespace shoal::client {

/// Tells idle neighbours of several pieces in one packet. On libtorrent's network thread alone.
///
/// libtorrent sends each HAVE to each neighbour at once: up to sixty packets a piece, which each wake a host
/// and are acknowledged. Only three of those neighbours can fetch the piece. So the others are told in turns,
/// and a piece costs as many packets with sixty neighbours as with fifteen.
class HaveBatches {
  public:
    /// Idle neighbours that are told with each piece.
    static constexpr std::size_t kToldAtOnce = 4;

    void add(policy::PeerId peer, const libtorrent::peer_connection_handle& connection);
    void remove(policy::PeerId peer);

    /// From now on messages to those peers wait for whom `is_idle` is true.
    void hold(const std::function<bool(policy::PeerId)>& is_idle);
    /// What waits for the peer is sent, and so is all that follows until the next hold().
    void release(policy::PeerId peer);
    /// The same for the kToldAtOnce peers that have waited longest.
    void release_next();
    void release_all();

  private:
    std::unordered_map<policy::PeerId, SendHold> holds_;
    std::vector<policy::PeerId> open_;
    std::vector<policy::PeerId> held_;  ///< longest first
};

}  // namespace shoal::client
