#include "client/session/fanout/eviction_shield.hpp"

#include <cstdint>
#include <libtorrent/peer_connection.hpp>
#include <libtorrent/torrent_peer.hpp>

namespace shoal::client {
namespace lt = libtorrent;

namespace {

/// @param priority  0: libtorrent computes it again
void set_priority(const lt::peer_connection_handle& peer, std::uint32_t priority) {
    const auto native = peer.native_handle();
    lt::torrent_peer* const entry = native == nullptr ? nullptr : native->peer_info_struct();
    if (entry != nullptr) entry->peer_rank = priority;
}

}  // namespace

void EvictionShield::protect(const lt::peer_connection_handle& peer) {
    std::erase(peers_, peer);
    if (peers_.size() == kPeers) forget(lt::peer_connection_handle(peers_.front()));
    peers_.push_back(peer);
    set_priority(peer, UINT32_MAX);
}

void EvictionShield::forget(const lt::peer_connection_handle& peer) {
    if (std::erase(peers_, peer) != 0) set_priority(peer, 0);
}

}  // namespace shoal::client
