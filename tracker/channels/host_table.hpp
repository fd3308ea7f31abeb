#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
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

/// Whether three of the host's report intervals have passed since its last report.
bool is_silent(const HostRecord& host, std::int64_t now);

/// The id of the hidden host record that holds a channel's WatcherReport. In this form, the report reaches
/// the database and other trackers like a host's.
inline constexpr std::string_view kWatcherId = "publish --watch";

/// The last heartbeat of the `publish --watch` of a channel.
struct WatcherReport {
    std::string channel;
    std::string name;     ///< of its machine
    std::string problem;  ///< empty: none
    bool stopped = false;
    std::int64_t interval = 0;  ///< the maximum number of seconds until the next one
    std::int64_t seen_at = 0;
    std::string source{};  ///< a digest of its machine and directory, in hex; empty: unknown

    /// "running", "failing", "silent" or "stopped"
    [[nodiscard]] std::string_view state(std::int64_t now) const;
};

/// What the hosts that follow channels say of themselves. Whoever reaches the tracker can say anything: it
/// tells an operator what is going on, and nobody acts on it alone. Thread-safe.
///
/// A reinstalled host has a new id. Its first report hides the one record with the same name and place, or
/// else the only record with that name if it is silent. Only first reports hide anything, so a hidden host
/// that reports again is listed beside the other from then on.
class HostTable final : public ChangeSource {
  public:
    /// @param most  hosts of all channels together
    explicit HostTable(std::size_t most = 200'000) : most_(most) {}

    /// False where there is no place for another one. `since` is the table's to know.
    bool report(HostRecord report);
    /// Whether the last report with this id came from another daemon.
    [[nodiscard]] bool has_other_instance(const HostRecord& report) const;
    void report_watcher(const WatcherReport& report);
    [[nodiscard]] std::optional<WatcherReport> watcher(const std::string& channel) const;
    /// Of one channel, by name and id.
    [[nodiscard]] std::vector<HostRecord> of(std::string_view channel) const;
    /// Calls `take` for each host of the channel, with the table locked.
    void visit(std::string_view channel, const std::function<void(const HostRecord&)>& take) const;
    /// Hides a host until it reports again.
    void forget(const std::string& channel, const std::string& host, std::int64_t now);
    /// Before any request: sets what forget() calls after it has hidden a host.
    void on_forgotten(std::function<void()> call) { on_forgotten_ = std::move(call); }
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
    void hide(const Key& key, std::int64_t now) SHOAL_REQUIRES(mutex_);
    void hide_predecessor(const HostRecord& report) SHOAL_REQUIRES(mutex_);

    const std::size_t most_;
    std::function<void()> on_forgotten_;
    mutable Mutex mutex_;
    Hosts hosts_ SHOAL_GUARDED_BY(mutex_);
    /// The ids of the hosts that are not hidden.
    std::map<Identity, std::set<std::string>> ids_ SHOAL_GUARDED_BY(mutex_);
    std::set<Key> changed_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
