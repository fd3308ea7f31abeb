#pragma once

#include <cstdint>
#include <libtorrent/peer_connection_handle.hpp>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>

#include "client/policy/request_depth.hpp"
#include "client/policy/served_peers.hpp"
#include "client/policy/suppliers.hpp"
#include "client/session/fanout/have_batches.hpp"
#include "client/session/fanout/zone_role.hpp"

namespace shoal::client {

/// Who serves whom among the hosts of a torrent, at this host: tells its neighbours what ServedPeers
/// and Suppliers decide. On libtorrent's network thread alone.
///
/// To libtorrent nobody is choked here. A host asks a neighbour for blocks only after it was offered a slot
/// and took it: until then it hides the neighbour's UNCHOKE from its own libtorrent.
class EqualSlots {
  public:
    using Connection = libtorrent::peer_connection_handle;
    /// The one byte of a "shoal_slots" message (BEP 10).
    enum class Message : std::uint8_t {
        kOffer = 0,    ///< you have a slot; an UNCHOKE follows
        kRevoke = 1,   ///< you have none; a CHOKE follows
        kDecline = 2,  ///< I need none now
        kWant = 3,     ///< I need one
        kStarve = 4    ///< the same, and nobody has offered me a free one
    };

    explicit EqualSlots(std::uint64_t seed);

    /// Once the manifest is here.
    void begin(const policy::Layout& layout);
    /// @param message_id  what its handshake calls the message; 0: it does not know it
    policy::PeerId add(const Connection& connection, std::uint8_t message_id);
    void remove(policy::PeerId peer);
    void set_role(policy::PeerId peer, std::shared_ptr<const ZoneRole> role);
    /// The peer is an origin that rations: it serves without slots until it speaks of them.
    void mark_rationing(policy::PeerId peer) { peers_.at(peer).rations = true; }
    /// Whether this host may request blocks from the peer only while it has a slot there.
    [[nodiscard]] bool needs_slot(policy::PeerId peer) const;
    /// From now on it needs a slot here.
    void serve(policy::PeerId peer);
    /// It was served without one until now.
    void revoke(policy::PeerId peer) { tell(peer, Message::kRevoke); }
    void heard(policy::PeerId peer, Message message);
    /// The peer sent a HAVE, which libtorrent has not seen yet.
    void announced(policy::PeerId peer, policy::PieceIndex piece);
    /// Before libtorrent asks the peer for blocks: sets for how many.
    void set_depth(policy::PeerId peer);
    /// @param start  of the block, bytes
    void asked(policy::PeerId peer, policy::PieceIndex piece, std::uint32_t start);
    void refused(policy::PeerId peer, policy::PieceIndex piece);
    void received(policy::PeerId peer, policy::PieceIndex piece, std::uint32_t start);
    /// libtorrent has just written its HAVEs.
    void verified(policy::PieceIndex piece);
    /// About once a second.
    void tick();
    /// Gives away free slots, and tells the peers what changed.
    void act();

    [[nodiscard]] policy::ServedPeers& served() { return served_; }
    [[nodiscard]] policy::Suppliers& suppliers() { return suppliers_; }
    [[nodiscard]] HaveBatches& batches() { return batches_; }
    [[nodiscard]] bool in_use() const { return !peers_.empty(); }

  private:
    struct Peer {
        Connection connection;
        std::uint8_t message_id;
        std::shared_ptr<const ZoneRole> role = nullptr;  ///< null: its zone is not known
        bool rations = false;
        std::optional<policy::PieceIndex> announcing = std::nullopt;  ///< during announced()
    };
    [[nodiscard]] bool has(policy::PeerId peer, policy::PieceIndex piece) const;
    [[nodiscard]] std::uint32_t pieces_of(policy::PeerId peer) const;
    [[nodiscard]] std::uint32_t median_pieces() const;
    [[nodiscard]] bool is_idle(policy::PeerId peer) const;
    [[nodiscard]] HaveBatches::Activity activity_of(policy::PeerId peer) const;
    /// To the idle neighbours whose turn it is.
    void send_haves();
    /// Less work than act(), for each block.
    void answer();
    void tell(policy::PeerId peer, Message message);

    std::unordered_map<policy::PeerId, Peer> peers_;
    policy::PeerId next_ = 1;
    policy::ServedPeers served_;
    policy::Suppliers suppliers_;
    policy::RequestDepth depth_;
    HaveBatches batches_;
    std::size_t blocks_per_piece_ = 1;
    /// Pieces that await their check, and came from an origin or another zone.
    std::set<policy::PieceIndex> new_to_zone_;
};

}  // namespace shoal::client
