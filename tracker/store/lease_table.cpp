#include "tracker/store/lease_table.hpp"

namespace shoal::tracker {

bool LeaseTable::acquire(const LeaseKey& key, const std::string& holder, Time now) {
    const Lock lock(mutex_);
    const auto found = leases_.find(key);
    if (found != leases_.end() && found->second.expires > now && found->second.holder != holder) return false;
    record(key, holder, now);
    return true;
}

void LeaseTable::release(const LeaseKey& key, const std::string& holder) {
    const Lock lock(mutex_);
    const auto found = leases_.find(key);
    if (found != leases_.end() && found->second.holder == holder) leases_.erase(found);
}

void LeaseTable::assign(const LeaseKey& key, const std::string& holder, Time now) {
    const Lock lock(mutex_);
    record(key, holder, now);
}

std::optional<std::string> LeaseTable::holder_of(const LeaseKey& key, Time now) const {
    const Lock lock(mutex_);
    const auto found = leases_.find(key);
    if (found == leases_.end() || found->second.expires <= now) return std::nullopt;
    return found->second.holder;
}

bool LeaseTable::is_full(Time now) {
    const Lock lock(mutex_);
    return !has_room(now);
}

void LeaseTable::record(const LeaseKey& key, const std::string& holder, Time now) {
    if (has_room(now) || leases_.contains(key)) leases_[key] = {holder, now + kLeaseTime};
}

bool LeaseTable::has_room(Time now) {
    if (now >= next_sweep_) {
        std::erase_if(leases_, [now](const auto& entry) { return entry.second.expires <= now; });
        next_sweep_ = now + std::chrono::seconds(1);
    }
    return leases_.size() < kCapacity;
}

}  // namespace shoal::tracker
