#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "client/swarm/membership.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// The current Membership of a process. The owner of the sessions refreshes it, and any thread reads it.
class MemberKeys {
  public:
    using Clock = std::chrono::steady_clock;

    explicit MemberKeys(MembershipSource source);

    /// Asks the source, unless its last answer is younger than a second.
    /// @return whether the membership has changed
    bool refresh(Clock::time_point now);

    [[nodiscard]] std::shared_ptr<const Membership> current() const;
    [[nodiscard]] int version() const { return version_; }
    /// Whether a peer at this address needs no key.
    [[nodiscard]] bool admits(const IpAddress& address) const;

  private:
    const MembershipSource source_;
    Clock::time_point next_refresh_;
    mutable Mutex mutex_;
    std::shared_ptr<const Membership> current_ SHOAL_GUARDED_BY(mutex_);
    std::atomic<int> version_;
};

}  // namespace shoal::client
