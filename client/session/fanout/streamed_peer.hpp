#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "client/policy/first_copies.hpp"
#include "client/session/fanout/peer_role.hpp"

namespace shoal::client {

/// The pieces of a torrent that has kStreamedKey.
struct StreamedPieces {
    StreamedPieces(std::shared_ptr<policy::FirstCopies::Link> link, const policy::Layout& layout)
        : copies(std::move(link), layout.piece_size), from_peers(layout.pieces) {}

    policy::FirstCopies copies;
    std::vector<bool> from_peers;
    policy::PeerId next_peer = 0;
};

/// Applies policy::FirstCopies to the pieces of Swarm::add_piece. It answers a refused request with
/// `lt_donthave` and REJECT, and later repeats the HAVE.
class StreamedPeer final : public PeerRole {
  public:
    StreamedPeer(FleetPeer& peer, TorrentPolicy& torrent, StreamedPieces& pieces)
        : PeerRole(peer, torrent), pieces_(pieces), id_(pieces.next_peer++) {}

    /// Whether others can get the piece from this peer in good time.
    [[nodiscard]] bool supplies(libtorrent::piece_index_t piece) const;

    bool on_peer_handshake(const PeerHandshake& handshake) override;
    bool on_have_none() override;
    bool on_have(libtorrent::piece_index_t piece) override;
    bool on_piece(const libtorrent::peer_request& block, libtorrent::span<const char> bytes) override;
    bool on_request(const libtorrent::peer_request& block) override;
    void sent_piece(const libtorrent::peer_request& block) override;
    void sent_have(libtorrent::piece_index_t) override { update_reservation(); }
    void tick() override;

  private:
    [[nodiscard]] bool is_slow() const;
    void update_reservation() const;
    void offer_again();

    StreamedPieces& pieces_;
    policy::PeerId id_;
    std::uint8_t dont_have_id_ = 0;
    std::set<policy::PieceIndex> withdrawn_;
};

}  // namespace shoal::client
