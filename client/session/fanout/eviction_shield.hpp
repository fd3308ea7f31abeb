#pragma once

#include <cstddef>
#include <libtorrent/peer_connection_handle.hpp>
#include <vector>

namespace shoal::client {

/// Keeps the peers connected that a rationing origin has last handed pieces to. On libtorrent's network
/// thread alone.
///
/// A full torrent lets a newcomer in by evicting its peer of the lowest priority (BEP 40). Where a fleet
/// starts at once that hits peers with the only copy of a piece, and the origin sends those pieces again.
/// Only a few are shielded, so that nobody can hold all of an origin's places.
class EvictionShield {
  public:
    static constexpr std::size_t kPeers = 16;

    void protect(const libtorrent::peer_connection_handle& peer);
    /// While the connection still exists: libtorrent remembers a peer's priority beyond it.
    void forget(const libtorrent::peer_connection_handle& peer);

  private:
    std::vector<libtorrent::peer_connection_handle> peers_;  ///< oldest first
};

}  // namespace shoal::client
