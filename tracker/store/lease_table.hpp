#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "common/base/mutex.hpp"
#include "tracker/model/leases.hpp"

namespace shoal::tracker {

/// The leases of one tracker, in memory.
class LeaseTable final : public Leases {
  public:
    static constexpr std::size_t kCapacity = 65536;

    /// A full table grants new leases without recording them, so that no download waits for room.
    bool acquire(const LeaseKey& key, const std::string& holder, Time now) override;
    void release(const LeaseKey& key, const std::string& holder) override;

    /// Records a lease that was granted elsewhere, replacing any other holder.
    void assign(const LeaseKey& key, const std::string& holder, Time now);
    [[nodiscard]] std::optional<std::string> holder_of(const LeaseKey& key, Time now) const;
    [[nodiscard]] bool is_full(Time now);

  private:
    struct Lease {
        std::string holder;
        Time expires;
    };

    void record(const LeaseKey& key, const std::string& holder, Time now) SHOAL_REQUIRES(mutex_);
    /// Also removes expired leases, at most once a second.
    bool has_room(Time now) SHOAL_REQUIRES(mutex_);

    mutable Mutex mutex_;
    std::map<LeaseKey, Lease> leases_ SHOAL_GUARDED_BY(mutex_);
    Time next_sweep_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
