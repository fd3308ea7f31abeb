#include "tracker/swarm/peer_list.hpp"

#include <new>
#include <type_traits>

namespace shoal::tracker {

static_assert(std::is_trivially_copyable_v<ListedPeer>);

std::uint32_t PeerList::add(const ListedPeer& peer) {
    if (size_ == capacity_ && !fit()) throw std::bad_alloc();
    set(size_, peer);
    return size_++;
}

std::uint32_t PeerList::remove(std::uint32_t position) {
    const ListedPeer last = peers_[--size_];
    set(position, last);
    // A swarm's leechers all become seeds: both lists would keep room for all of them.
    if (size_ * 2 + 8 < capacity_) fit();
    return last.place;
}

bool PeerList::fit() {
    const std::uint32_t capacity = size_ + size_ / 8 + 2;
    void* const peers = std::realloc(peers_, capacity * sizeof(ListedPeer));
    if (peers == nullptr) return false;
    peers_ = static_cast<ListedPeer*>(peers);
    capacity_ = capacity;
    return true;
}

}  // namespace shoal::tracker
