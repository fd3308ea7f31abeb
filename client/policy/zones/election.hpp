#pragma once

#include <map>
#include <optional>
#include <vector>

#include "client/policy/zones/slow_hosts.hpp"
#include "client/policy/zones/zone_message.hpp"

namespace shoal::policy {

/// Elects one leader among the hosts of a zone that are connected, directly or through other local peers. A
/// zone that is split elects one for each part.
///
/// Each host passes the best Leadership that it knows to its local peers. A host nominates itself only while
/// the term has no leader, or if it is complete and the leader is not. Nothing is sent until some host of the
/// zone has a remote peer, so a fleet with one zone has no traffic.
class Election {
  public:
    /// A leader whose heartbeat has not changed for so many ticks is lost.
    static constexpr int kLeaderTimeout = 3;
    /// A peer that owes an answer for so many ticks no longer counts.
    static constexpr int kPeerTimeout = 2;

    /// @param self  not 0
    /// @param slow  outlives this object; such hosts neither lead nor count as responsive
    Election(HostId self, const SlowHosts& slow) : self_(self), slow_(slow) {}

    void joined(PeerId peer, HostId host);
    void left(PeerId peer);
    void receive(PeerId peer, const Leadership& theirs);
    /// Other traffic came from the peer. On a slow link, its heartbeat may wait behind that.
    void saw_traffic(PeerId peer);
    void slow_hosts_changed();
    /// This host has a remote peer.
    void activate() { active_ = true; }
    /// Nominates this host or withdraws it, as the rules require.
    /// @param candidate  it has a remote peer, and is ready to import
    void update(bool candidate, bool complete);
    /// About once a second. @param busy  see Leadership
    void tick(bool busy);
    /// Appends the leadership for each peer that has not been sent it yet.
    void send(ZoneOutbox& outbox);

    [[nodiscard]] const Leadership& leadership() const { return current_; }
    /// kThisHost, or the connection to the leader if this host has one.
    [[nodiscard]] std::optional<PeerId> leader() const;
    /// Whether all responsive peers have confirmed the current leader.
    [[nodiscard]] bool is_confirmed() const;
    [[nodiscard]] const std::vector<PeerId>& responsive_peers() const { return responsive_; }

  private:
    struct Peer {
        HostId host = 0;
        std::optional<Leadership> theirs{};
        std::optional<Leadership> sent{};
        bool owes_answer = false;
        int silent_ticks = 0;
    };

    void adopt(const Leadership& leadership);
    void start_term();
    void mark_responsive(Peer& peer);
    void list_responsive();

    HostId self_;
    const SlowHosts& slow_;
    std::map<PeerId, Peer> peers_;
    std::vector<PeerId> responsive_;
    Leadership current_;
    int ticks_without_heartbeat_ = 0;
    bool active_ = false;
    bool complete_ = false;
    bool unsent_ = true;
};

}  // namespace shoal::policy
