#pragma once

#include <chrono>
#include <memory>
#include <vector>

#include "client/swarm/network_cards.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// This machine's addresses and cards, as they were at most two seconds ago. For any thread.
class HostCards {
  public:
    using Clock = std::chrono::steady_clock;

    struct Snapshot {
        std::vector<InterfaceAddress> addresses;  ///< all except the link-local ones
        std::vector<Card> cards;
    };

    explicit HostCards(SessionProfile profile);

    [[nodiscard]] std::shared_ptr<const Snapshot> current() const;
    /// Reads the interfaces again if that is due, and returns whether an address or a link has changed. Only
    /// one thread may call this.
    bool refresh(Clock::time_point now);

  private:
    const SessionProfile profile_;
    Clock::time_point next_refresh_;
    mutable Mutex mutex_;
    std::shared_ptr<const Snapshot> current_ SHOAL_GUARDED_BY(mutex_) = std::make_shared<Snapshot>();
};

}  // namespace shoal::client
