#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "client/policy/zones/zone_message.hpp"

namespace shoal::policy {

/// The hosts that a host of this zone has found slow (see SupplierRates). A report passes from peer to peer,
/// and expires unless it is repeated. It has the lower half of a HostId.
class SlowHosts {
  public:
    static constexpr std::uint32_t kTicks = 30;

    static ZoneMessage report(HostId host, std::uint32_t ticks = kTicks) {
        return {ZoneMessage::Kind::kSlowHost, static_cast<std::uint32_t>(host), ticks};
    }

    /// Returns whether the report is news, which is to be passed on.
    bool add(const ZoneMessage& report) {
        constexpr std::size_t kMaxHosts = 1024;
        const std::uint32_t ticks = std::min(report.value, kTicks);
        const auto known = ticks_left_.find(report.piece);
        if (known == ticks_left_.end() && ticks_left_.size() >= kMaxHosts) return false;
        if (ticks < (known == ticks_left_.end() ? 0 : known->second) + kTicks / 3) return false;
        ticks_left_[report.piece] = ticks;
        return true;
    }

    /// About once a second. Returns whether a report has expired.
    bool tick() {
        for (auto& [host, ticks] : ticks_left_) --ticks;
        return std::erase_if(ticks_left_, [](const auto& entry) { return entry.second == 0; }) > 0;
    }

    void send_all(PeerId to, ZoneOutbox& outbox) const {
        for (const auto& [host, ticks] : ticks_left_) outbox.push_back({to, report(host, ticks)});
    }

    [[nodiscard]] bool contains(HostId host) const {
        return ticks_left_.contains(static_cast<std::uint32_t>(host));
    }

  private:
    std::map<std::uint32_t, std::uint32_t> ticks_left_;
};

}  // namespace shoal::policy
