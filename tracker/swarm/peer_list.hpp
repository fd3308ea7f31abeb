#pragma once

#include <array>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <utility>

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
///
/// It grows with realloc, which stays in the arena that the list is in. A vector would move to the arena of
/// the thread that adds a peer, and leave a hole that only the first thread can fill.
class PeerList {
  public:
    PeerList() = default;
    PeerList(PeerList&& other) noexcept
        : peers_(std::exchange(other.peers_, nullptr)),
          size_(std::exchange(other.size_, 0)),
          capacity_(std::exchange(other.capacity_, 0)) {}
    PeerList& operator=(PeerList&&) = delete;
    ~PeerList() { std::free(peers_); }

    [[nodiscard]] std::span<const ListedPeer> peers() const { return {peers_, size_}; }
    [[nodiscard]] std::uint32_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] std::uint32_t capacity() const { return capacity_; }

    /// Throws std::bad_alloc.
    /// @return its position
    std::uint32_t add(const ListedPeer& peer);
    void set(std::uint32_t position, const ListedPeer& peer) { peers_[position] = peer; }
    /// The last peer gets that position.
    /// @return the place of that last peer
    std::uint32_t remove(std::uint32_t position);

    /// What is worth a prefetch. That is nothing of a long list, of which an answer reads only a small part.
    [[nodiscard]] Memory memory() const {
        constexpr std::uint32_t kLongest = 256;
        return size_ <= kLongest ? std::as_bytes(peers()) : Memory{};
    }

  private:
    /// Leaves room for an eighth more than it holds. False where there is no memory: it is then as before.
    bool fit();

    ListedPeer* peers_ = nullptr;
    std::uint32_t size_ = 0;
    std::uint32_t capacity_ = 0;
};

}  // namespace shoal::tracker
