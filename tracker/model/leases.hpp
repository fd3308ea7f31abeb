#pragma once

#include <chrono>
#include <string>

#include "tracker/model/id.hpp"

namespace shoal::tracker {

using LeaseKey = Id20<struct LeaseKeyTag>;

inline constexpr std::chrono::seconds kLeaseTime{5};

/// Chooses the one mirror that fetches a blob from its upstream. Leases are advisory: two holders only cost a
/// second download. Thread-safe.
class Leases {
  public:
    using Time = std::chrono::steady_clock::time_point;

    virtual ~Leases() = default;
    /// Takes or renews a lease for kLeaseTime. A caller that is refused asks again while it needs the lease.
    virtual bool acquire(const LeaseKey& key, const std::string& holder, Time now) = 0;
    /// Does nothing unless `holder` has the lease.
    virtual void release(const LeaseKey& key, const std::string& holder) = 0;
};

}  // namespace shoal::tracker
