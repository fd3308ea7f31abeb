#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "tracker/model/announce.hpp"
#include "tracker/swarm/prefetch.hpp"

namespace shoal::tracker {

/// A peer in a list of its swarm, with a copy of what a compact answer says of it.
///
/// An answer reads fifty of these from a few adjacent cache lines. The peers themselves lie in fifty lines
/// that are spread over all memory.
struct [[gnu::packed]] ListedPeer {
    ListedPeer(std::uint32_t peer, const PeerContact& contact)
        : place(peer), ipv4(contact.ipv4), port4(contact.port6 == 0 ? contact.port4 : std::uint16_t{0}) {}

    std::uint32_t place;  ///< in the peer pool
    std::array<std::uint8_t, 4> ipv4;
    /// 0: only the peer's own record tells where it can be dialled, as it does for each peer with IPv6.
    std::uint16_t port4;
};
static_assert(sizeof(ListedPeer) == 10);

/// The peers of one swarm, site and state, in no order. It keeps little spare room, which counts for each
/// peer's memory.
class PeerList {
  public:
    [[nodiscard]] std::span<const ListedPeer> peers() const { return peers_; }
    [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(peers_.size()); }
    [[nodiscard]] bool empty() const { return peers_.empty(); }
    [[nodiscard]] std::size_t capacity() const { return peers_.capacity(); }

    /// @return its position
    std::uint32_t add(const ListedPeer& peer) {
        if (peers_.size() == peers_.capacity()) peers_.reserve(peers_.size() + peers_.size() / 8 + 2);
        peers_.push_back(peer);
        return size() - 1;
    }
    void set(std::uint32_t position, const ListedPeer& peer) { peers_[position] = peer; }
    /// The last peer gets that position.
    /// @return the place of that last peer
    std::uint32_t remove(std::uint32_t position) {
        const ListedPeer last = peers_.back();
        peers_[position] = last;
        peers_.pop_back();
        // A swarm's leechers all become seeds: both lists would keep room for all of them.
        if (peers_.size() * 2 + 8 < peers_.capacity()) peers_.shrink_to_fit();
        return last.place;
    }

    /// What is worth a prefetch. That is nothing of a long list, of which an answer reads only a small part.
    [[nodiscard]] Memory memory() const {
        constexpr std::size_t kLongest = 256;
        return size() <= kLongest ? std::as_bytes(peers()) : Memory{};
    }

  private:
    std::vector<ListedPeer> peers_;
};

}  // namespace shoal::tracker
