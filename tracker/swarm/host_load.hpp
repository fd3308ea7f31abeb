#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "common/net/ip_address.hpp"

namespace shoal::tracker {

/// In about how many swarms each host is, by its address: a host with thousands of torrents is to announce
/// them rarely. Hosts whose addresses share a place count together. Any number of threads at once.
class HostLoad {
  public:
    void add(const IpAddress& address, int change) {
        place(address).fetch_add(change, std::memory_order_relaxed);
    }
    [[nodiscard]] std::int32_t swarms(const IpAddress& address) const {
        return places_[index(address)].load(std::memory_order_relaxed);
    }

  private:
    static constexpr std::size_t kPlaces = 1u << 14;

    static std::size_t index(const IpAddress& address) { return std::hash<IpAddress>{}(address) % kPlaces; }
    std::atomic<std::int32_t>& place(const IpAddress& address) { return places_[index(address)]; }

    std::array<std::atomic<std::int32_t>, kPlaces> places_{};
};

}  // namespace shoal::tracker
