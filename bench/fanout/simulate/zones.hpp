#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "bench/fanout/simulate/swarm.hpp"
#include "client/policy/zones/zone_member.hpp"

namespace shoal::simulate {

/// Runs the client's policy::ZoneMember on each host. With one zone it does nothing.
///
/// Uplinks have no limit. A host knows at once what its neighbours have, while the zone's own messages wait
/// in full queues.
class Zones {
  public:
    explicit Zones(Swarm& swarm);

    /// Whether `to` may take any piece from its neighbour `from`.
    [[nodiscard]] bool is_open(HostId from, HostId to) const {
        return members_.empty() || is_local(from, to) || members_[to]->mode() == policy::ZoneMode::kOpen;
    }
    [[nodiscard]] bool is_local(HostId one, HostId other) const { return zone_of(one) == zone_of(other); }
    /// The group of the host in the origin's policy::Ration.
    [[nodiscard]] std::uint32_t group_of(HostId origin, HostId host) const;

    void connect(HostId one, HostId other);
    /// The host has made its first connections.
    void joined(HostId id);
    void killed(HostId id);
    void began(HostId from, HostId to, std::uint32_t piece);
    void arrived(HostId from, const Transfer& transfer);
    void verified(HostId id, std::uint32_t piece);
    void released(HostId origin);
    /// Takes an Event::Kind::kZoneMessage.
    void deliver(const Event& event);
    /// Once a second.
    void tick();

  private:
    [[nodiscard]] std::uint32_t zone_of(HostId id) const { return id % swarm_.scenario.zones; }
    void act(HostId id);

    Swarm& swarm_;
    std::vector<std::unique_ptr<policy::ZoneMember>> members_;
    std::vector<policy::ZoneMessage> messages_;  ///< those under way, by Event::c
    std::vector<std::uint32_t> free_messages_;
    std::vector<bool> released_;  ///< by origin
};

}  // namespace shoal::simulate
