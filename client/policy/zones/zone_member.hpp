#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "client/policy/zones/election.hpp"
#include "client/policy/zones/import_grants.hpp"
#include "client/policy/zones/piece_imports.hpp"
#include "client/policy/zones/supplier_rates.hpp"

namespace shoal::policy {

/// One host's part in bringing each piece of a torrent into its zone once. It passes events to the Election,
/// to PieceImports and, at the leader, to ImportGrants, and decides when the host ignores its zone.
///
/// Call decide() after each event. Peers of an unknown zone are neither local nor remote, and are not passed
/// here.
class ZoneMember {
  public:
    /// A host that receives nothing for so many ticks, although remote peers have more, ignores its zone.
    static constexpr int kStallTimeout = 4;
    /// The same while the leader is busy. Large pieces take long to arrive through a slow uplink.
    static constexpr int kBusyStallTimeout = 30;

    /// @param self  a random number, not 0
    ZoneMember(HostId self, HasPiece has);
    ZoneMember(const ZoneMember&) = delete;
    ZoneMember& operator=(const ZoneMember&) = delete;
    ~ZoneMember() = default;

    /// The manifest is known, or this host's pieces have been checked again.
    void begin(std::uint32_t pieces, ZoneId zone, std::uint32_t piece_size = SupplierRates::kMinBytes);
    void set_complete(bool complete) { complete_ = complete; }
    /// The first connections have been made, so a host without local peers is alone in its zone.
    void settle() { settled_ = true; }

    void local_joined(PeerId peer, HostId host);
    void remote_joined(PeerId peer, ZoneId zone, HostId host = 0);
    void left(PeerId peer, TimePoint now);
    void receive(PeerId peer, const ZoneMessage& message, TimePoint now);
    /// A peer has one more piece.
    void announced(PeerId peer, PieceIndex piece, TimePoint now);
    void received_block(PeerId peer, TimePoint now);
    void verified(PieceIndex piece, TimePoint now);
    /// About once a second. Returns the remote peers to disconnect.
    /// @param transfers  this host has sent or received content of any torrent since the last tick
    [[nodiscard]] std::vector<PeerId> tick(TimePoint now, bool transfers);
    /// Before each tick: reports slow suppliers to the zone. See SupplierRates::tick().
    void compare_suppliers(TimePoint now, std::uint64_t received,
                           const SupplierRates::HasBacklog& has_backlog);
    /// Returns the messages to send.
    [[nodiscard]] ZoneOutbox decide(TimePoint now);

    [[nodiscard]] ZoneMode mode() const;
    /// See Election::leader().
    [[nodiscard]] std::optional<PeerId> leader() const { return leader_; }
    [[nodiscard]] bool has_local_peers() const { return !locals_.empty(); }
    /// For a peer or kThisHost.
    [[nodiscard]] bool is_slow(PeerId peer) const {
        return hosts_.contains(peer) && slow_.contains(hosts_.at(peer));
    }
    [[nodiscard]] SupplierRates& rates() { return rates_; }
    [[nodiscard]] Election& election() { return election_; }
    [[nodiscard]] PieceImports& imports() { return imports_; }
    [[nodiscard]] ImportGrants& grants() { return grants_; }

  private:
    void follow_leader();
    void take_report(const ZoneMessage& report);
    void apply_slow_hosts();
    void learn_zone(ZoneId zone);
    void send_zones(PeerId to);
    void deliver_own_messages(TimePoint now);

    ZoneOutbox outbox_;
    ZoneTurns turns_;
    SlowHosts slow_;
    SupplierRates rates_;
    std::map<PeerId, HostId> hosts_;  ///< of all peers and kThisHost
    Election election_;
    PieceImports imports_;
    ImportGrants grants_;
    std::set<PeerId> locals_;
    std::set<PeerId> followers_;  ///< those that have confirmed this host as their leader
    std::optional<PeerId> leader_;
    Leadership followed_;
    bool begun_ = false;
    bool complete_ = false;
    bool has_imported_ = false;  ///< under the current leader
    bool settled_ = false;
    bool had_local_peer_ = false;
    int stalled_ticks_ = 0;
    std::size_t pieces_until_trial_ = 0;
    std::size_t trial_pieces_ = 1;
    int open_ticks_ = 0;  ///< until the host relies on its zone again
    int next_open_ticks_ = 10;
};

}  // namespace shoal::policy
