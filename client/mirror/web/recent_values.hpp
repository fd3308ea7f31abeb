#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "common/base/mutex.hpp"

namespace shoal::mirror {

/// A map that forgets each value after some time, and all of them when it is full. For any thread.
template <typename Value>
class RecentValues {
  public:
    using Time = std::chrono::steady_clock::time_point;

    explicit RecentValues(std::chrono::seconds lifetime) : lifetime_(lifetime) {}

    /// @param end  replaces the usual lifetime
    void add(const std::string& name, Time now, Value value = {}, std::optional<Time> end = {}) {
        constexpr std::size_t kMaxEntries = 4096;
        const Lock lock(mutex_);
        if (now >= next_sweep_) {
            std::erase_if(entries_, [now](const auto& entry) { return entry.second.first <= now; });
            next_sweep_ = now + lifetime_;
        }
        if (entries_.size() >= kMaxEntries) entries_.clear();
        entries_[name] = {end.value_or(now + lifetime_), std::move(value)};
    }
    void remove(const std::string& name) {
        const Lock lock(mutex_);
        entries_.erase(name);
    }
    [[nodiscard]] std::optional<Value> find(const std::string& name, Time now) const {
        const Lock lock(mutex_);
        const auto found = entries_.find(name);
        if (found == entries_.end() || now >= found->second.first) return std::nullopt;
        return found->second.second;
    }
    [[nodiscard]] bool contains(const std::string& name, Time now) const {
        return find(name, now).has_value();
    }

  private:
    const std::chrono::seconds lifetime_;
    mutable Mutex mutex_;
    std::map<std::string, std::pair<Time, Value>> entries_ SHOAL_GUARDED_BY(mutex_);  ///< with their ends
    Time next_sweep_ SHOAL_GUARDED_BY(mutex_){};
};

using RecentNames = RecentValues<std::monostate>;

}  // namespace shoal::mirror
