#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <libtorrent/bitfield.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/policy/zones/zone_member.hpp"
#include "client/session/fanout/own_zone.hpp"
#include "client/swarm/torrent_status.hpp"

namespace shoal::client {

class ZonePeer;

/// What the TorrentZones of one session share.
struct SessionZone {
    std::shared_ptr<OwnZone> own;
    boost::asio::io_context* context = nullptr;
    std::uint64_t blocks = 0;    ///< that its torrents have sent or received
    std::uint64_t received = 0;  ///< bytes
};

/// Runs policy::ZoneMember for one torrent, and passes its decisions to the torrent's ZonePeers. For the
/// network thread.
class TorrentZone : public std::enable_shared_from_this<TorrentZone> {
  public:
    TorrentZone(libtorrent::torrent_handle torrent, policy::HostId self,
                std::shared_ptr<SessionZone> session);

    /// The torrent's pieces have been checked.
    void begin();
    void set_complete(bool complete);
    void verified(policy::PieceIndex piece);
    /// Whether this host is an origin that still rations.
    void set_rationing(bool rationing);
    /// About once a second.
    void tick();

    // The rest is for ZonePeer.
    /// A connection has begun. Returns its number.
    policy::PeerId connecting(const IpAddress& address);
    /// Its handshake is over, or has failed.
    /// @param peer  null unless it has named its zone; it calls left() before it ends
    void connected(policy::PeerId id, ZonePeer* peer);
    void left(policy::PeerId id);
    /// Sends what the member has decided since the last call.
    void act();
    void count_block() { ++session_->blocks; }
    void count_received(std::uint32_t bytes) { session_->received += bytes; }

    [[nodiscard]] policy::ZoneMember& member() { return member_; }
    [[nodiscard]] OwnZone& own() { return *session_->own; }
    [[nodiscard]] policy::HostId self() const { return self_; }
    [[nodiscard]] bool is_rationing() const { return rationing_; }
    [[nodiscard]] bool is_complete() const { return complete_; }
    [[nodiscard]] bool has(policy::PeerId peer, policy::PieceIndex piece) const;
    /// Empty until begin().
    [[nodiscard]] const libtorrent::bitfield& pieces() const { return pieces_; }
    /// Returns the remote seeds whose pieces libtorrent does not see.
    [[nodiscard]] int hidden_seeds() const;
    [[nodiscard]] bool is_slow_or_silent(policy::PeerId peer) {
        return member_.is_slow(peer) || member_.rates().is_silent(peer);
    }
    [[nodiscard]] SlowSuppliers slow_suppliers();

  private:
    void update_selection();
    void wait_to_settle();
    void settle_if_ready();
    void settle();

    libtorrent::torrent_handle torrent_;
    policy::HostId self_;
    std::shared_ptr<SessionZone> session_;
    std::uint64_t blocks_at_last_tick_ = 0;
    std::uint64_t received_at_last_tick_ = session_->received;
    policy::ZoneMember member_;
    libtorrent::bitfield pieces_;
    std::map<policy::PeerId, ZonePeer*> peers_;
    policy::PeerId next_peer_ = policy::kThisHost + 1;
    std::map<policy::PeerId, bool>
        handshakes_;  ///< that are not over yet; whether the peer is probably local
    int settle_waits_ = 0;
    std::optional<boost::asio::steady_timer> settle_timer_;
    policy::ZoneMode mode_ = policy::ZoneMode::kImporting;
    std::optional<policy::PeerId> leader_;
    bool settled_ = false;
    bool complete_ = false;
    bool rationing_ = false;
};

}  // namespace shoal::client
