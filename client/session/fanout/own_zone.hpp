#pragma once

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
    explicit OwnZone(ZoneName zone)
        : tag_(zone_tag::of_zone(zone.name, zone.named)),
          named_(zone.named),
          subnets_(std::move(zone.subnets)),
          name_(std::move(zone.name)) {}

    /// See zone_tag.hpp.
    [[nodiscard]] const std::string& tag() const { return tag_; }
    [[nodiscard]] std::string name() const {
        const Lock lock(mutex_);
        return name_;
    }
    [[nodiscard]] bool is_probably_local(const IpAddress& address) const {
        return any_contains(subnets_, address);
    }
    /// A tracker's site replaces the subnet, for new connections.
    void use_site(std::string_view site) {
        const Lock lock(mutex_);
        if (!named_ && !site.empty()) name_ = site.substr(0, kMaxZoneLength);
    }

    std::atomic<std::uint64_t> received = 0;  ///< bytes of content from other zones
    std::atomic<std::uint64_t> sent = 0;
    std::atomic<bool> has_other_hosts = false;  ///< some torrent has had a peer in this zone

  private:
    const std::string tag_;
    const bool named_;
    const std::vector<IpNetwork> subnets_;
    mutable Mutex mutex_;
    std::string name_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
