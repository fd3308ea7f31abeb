#pragma once

#include <chrono>
#include <map>
#include <string>

#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// A set that forgets each name after a fixed time. For any thread.
class RecentNames {
  public:
    using Time = std::chrono::steady_clock::time_point;

    explicit RecentNames(std::chrono::seconds lifetime) : lifetime_(lifetime) {}

    void add(const std::string& name, Time now) {
        const Lock lock(mutex_);
        std::erase_if(ends_, [now](const auto& entry) { return entry.second <= now; });
        ends_[name] = now + lifetime_;
    }
    void remove(const std::string& name) {
        const Lock lock(mutex_);
        ends_.erase(name);
    }
    [[nodiscard]] bool contains(const std::string& name, Time now) const {
        const Lock lock(mutex_);
        const auto found = ends_.find(name);
        return found != ends_.end() && now < found->second;
    }

  private:
    const std::chrono::seconds lifetime_;
    mutable Mutex mutex_;
    std::map<std::string, Time> ends_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
