#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/model/change_source.hpp"

namespace shoal::tracker {

/// What the hosts that follow channels say of themselves. Whoever reaches the tracker can say anything: it
/// tells an operator what is going on, and nobody acts on it alone. Thread-safe.
///
/// A reinstalled host has a new id. Its first report hides the one record with the same name and place. Only
/// first reports hide anything, so a hidden host that reports again is listed beside the other from then on.
class HostTable final : public ChangeSource {
  public:
    /// @param most  hosts of all channels together
    explicit HostTable(std::size_t most = 200'000) : most_(most) {}

    /// False where there is no place for another one. `since` is the table's to know.
    bool report(HostRecord report);
    /// Of one channel, by name and id.
    [[nodiscard]] std::vector<HostRecord> of(std::string_view channel) const;
    /// How many hosts of each channel are in each state with each release: for metrics.
    struct Count {
        std::string channel;
        std::string state;
        std::int64_t release = 0;
        std::size_t hosts = 0;
    };
    [[nodiscard]] std::vector<Count> counts() const;
    void forget_channel(std::string_view channel);
    /// Those that were silent for a week.
    void expire(std::int64_t now);

    /// What another tracker was told: of two reports of one host the later one counts.
    void merge(HostRecord record);

    void take_changes(Changes& changes) override;
    /// Everything counts as changed: for a store that lost it.
    void touch_all();
    /// Before any request.
    void restore(const HostRecord& record);

  private:
    using Key = std::pair<std::string, std::string>;  ///< channel, host

    using Identity = std::tuple<std::string, std::string, std::string>;  ///< channel, name, place
    using Hosts = std::map<Key, HostRecord>;

    void put(HostRecord record) SHOAL_REQUIRES(mutex_);
    Hosts::iterator erase(Hosts::iterator host) SHOAL_REQUIRES(mutex_);
    void unlist(const HostRecord& record) SHOAL_REQUIRES(mutex_);
    void hide_predecessor(const HostRecord& report) SHOAL_REQUIRES(mutex_);

    const std::size_t most_;
    mutable Mutex mutex_;
    Hosts hosts_ SHOAL_GUARDED_BY(mutex_);
    /// The ids of the hosts that have a place and are not hidden.
    std::map<Identity, std::set<std::string>> ids_ SHOAL_GUARDED_BY(mutex_);
    std::set<Key> changed_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
