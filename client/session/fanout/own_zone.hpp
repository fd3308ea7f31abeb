#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/swarm/host_zone.hpp"
#include "common/base/mutex.hpp"
#include "common/net/ip_networks.hpp"
#include "common/net/zone_tag.hpp"

namespace shoal::client {

/// This host's zone, and what has crossed its border. All sessions share it. For any thread.
class OwnZone {
  public:
    explicit OwnZone(ZoneName zone) : zone_(std::move(zone)) {}

    /// See zone_tag.hpp; empty without a zone.
    [[nodiscard]] std::string tag() const {
        const Lock lock(mutex_);
        return zone_.name.empty() ? "" : zone_tag::of_zone(zone_.name, zone_.named);
    }
    /// Empty while the host has no zone.
    [[nodiscard]] std::string name() const {
        const Lock lock(mutex_);
        return zone_.named || site_.empty() ? zone_.name : site_;
    }
    /// What a connection at this address of the host calls the zone; see ZoneName::routed_name.
    [[nodiscard]] std::string name_at(const IpAddress& own) const {
        {
            const Lock lock(mutex_);
            if (site_.empty() && std::ranges::contains(zone_.routed_addresses, own)) return zone_.routed_name;
        }
        return name();
    }
    /// What other zones call it.
    [[nodiscard]] std::string routed_name() const {
        {
            const Lock lock(mutex_);
            if (site_.empty() && !zone_.routed_name.empty()) return zone_.routed_name;
        }
        return name();
    }
    [[nodiscard]] bool is_probably_local(const IpAddress& address) const {
        const Lock lock(mutex_);
        return any_contains(zone_.subnets, address);
    }
    /// Follows the machine's cards, for new connections. A host that loses its links keeps its zone.
    void update(ZoneName zone) {
        const Lock lock(mutex_);
        if (!zone.name.empty() && !zone_.named) zone_ = std::move(zone);
    }
    /// A tracker's site replaces the subnet, for new connections.
    void use_site(std::string_view site) {
        const Lock lock(mutex_);
        if (!site.empty()) site_ = site.substr(0, kMaxZoneLength);
    }

    std::atomic<std::uint64_t> received = 0;  ///< bytes of content from other zones
    std::atomic<std::uint64_t> sent = 0;
    std::atomic<bool> has_other_hosts = false;  ///< some torrent has had a peer in this zone

  private:
    mutable Mutex mutex_;
    ZoneName zone_ SHOAL_GUARDED_BY(mutex_);
    std::string site_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
