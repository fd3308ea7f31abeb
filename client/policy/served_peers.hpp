#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/policy/patience.hpp"
#include "client/policy/types.hpp"

namespace shoal::policy {

/// So many neighbours a host serves at a time, and so many serve it (see Suppliers). That the two are equal
/// is what counts: then every link is used both ways. With one more on either side some hosts are asked by
/// many and others by nobody, and a quarter of all links idles. With few, a piece moves from host to host in
/// fast hops. See docs/dev/fan-out.md.
inline constexpr std::uint32_t kEqualSlots = 3;
/// Pieces that a rationing origin hands out at once to such hosts, at first. A host takes from three others
/// beside the origin, so that four hosts take all that the origin's link carries. Each piece more makes all
/// of them late.
inline constexpr std::uint32_t kOpenWindow = kEqualSlots + 1;

/// Whom a host serves. A neighbour keeps its slot for as long as it finds something to ask for. Then the one
/// gets it that has the fewest pieces, of equals one by lot. By lot alone a host with few neighbours would be
/// served by half as many as others, and be done last. A dead neighbour soon has the fewest pieces of all,
/// so whoever has long been silent comes after the others.
class ServedPeers {
  public:
    /// Pieces that a peer must be ahead of another one to lose its slot to it. Each change idles a link.
    static constexpr std::uint32_t kLead = 8;

    struct Change {
        PeerId peer;
        bool serve;  ///< or its slot is gone
    };

    /// @param pieces  how many a peer has
    ServedPeers(std::uint64_t seed, std::function<std::uint32_t(PeerId)> pieces)
        : random_(seed), pieces_(std::move(pieces)) {}

    /// The whole swarm waits for this host's link, which three peers with other suppliers do not fill.
    void become_origin() { slots_ = 2 * kEqualSlots; }
    void joined(PeerId peer) { peers_.try_emplace(peer); }
    void left(PeerId peer);
    /// This host has a piece that the peer lacks, or no longer.
    void interested(PeerId peer, bool now);
    /// The peer has as many suppliers as it takes, or finds nothing here. It says so when that changes.
    void declined(PeerId peer);
    void wants(PeerId peer);
    /// It has long wanted one: the served peer with the most pieces makes room, if it has a lead.
    void starves(PeerId peer);
    /// It asked for a block.
    void asked(PeerId peer);
    /// It told of a piece: it is alive.
    void announced(PeerId peer);
    /// This host got one more piece. Whoever asked for nothing for longer than Patience allows loses its
    /// slot.
    void got_piece();
    /// About once a second: a slot that nobody uses is taken back.
    void tick();
    /// Gives away the slots that are free.
    /// @return what changed since the last call, to be told to the peers
    std::vector<Change> take_changes();

    [[nodiscard]] bool serves(PeerId peer) const;

  private:
    struct Peer {
        bool interested = false;
        bool served = false;
        bool declined = false;
        bool awaited = false;    ///< it was given a slot, and has not said that it is done with it
        Patience::Moment heard;  ///< when it last asked, or got its slot
        Patience::Moment spoke;  ///< when it last said anything
    };
    /// It used its slot, or gave it back.
    void answered(Peer& peer);
    void stop(PeerId id, Peer& peer);
    void give(PeerId id, Peer& peer);

    std::mt19937_64 random_;
    std::function<std::uint32_t(PeerId)> pieces_;
    std::unordered_map<PeerId, Peer> peers_;
    std::size_t served_ = 0;
    std::size_t slots_ = kEqualSlots;
    Patience patience_;
    std::vector<Change> changes_;
};

}  // namespace shoal::policy
