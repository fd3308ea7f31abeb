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

#include "channel/reports.hpp"
#include "common/base/mutex.hpp"
#include "tracker/model/change_source.hpp"

namespace shoal::tracker {

using channel::FollowerReport;
using channel::HostReport;
using channel::WatcherReport;

/// Holds the ReportRecords of one kind.
class ReportSource : public ChangeSource {
  public:
    [[nodiscard]] virtual std::string_view kind() const = 0;
    /// Before any request. Like merge(), it throws Error for a damaged record.
    virtual void restore(const ReportRecord& record) = 0;
    /// Takes another tracker's record, unless this one's is later.
    virtual void merge(const ReportRecord& record) = 0;
    /// Everything counts as changed: for a store that lost it.
    virtual void touch_all() = 0;
    virtual void forget_channel(const std::string& channel) = 0;
};

/// The last report of each host, follower or watcher. Reports are not signed: they show an operator what is
/// going on, and nobody acts on them alone. Thread-safe.
///
/// A reinstalled host has a new id. Its first report hides the one report with the same name and place, or
/// else the only report with that name if it is silent. Only first reports hide anything, so a hidden host
/// that reports again is listed beside the other from then on.
template <class Report>
class ReportTable final : public ReportSource {
  public:
    /// @param most  reports of all channels together
    explicit ReportTable(std::size_t most = 200'000) : most_(most) {}

    /// Returns false if the table is full. It sets a follower's `since`.
    bool report(Report report);
    /// Whether the last report with this id came from another daemon.
    [[nodiscard]] bool has_other_instance(const Report& report) const;
    [[nodiscard]] std::optional<Report> find(const std::string& channel, const std::string& host = {}) const;
    /// Of one channel, by name and id.
    [[nodiscard]] std::vector<Report> of(std::string_view channel) const;
    /// Calls `take` for each report of the channel, with the table locked.
    void visit(std::string_view channel, const std::function<void(const Report&)>& take) const;
    /// Hides a host until it reports again.
    void forget(const std::string& channel, const std::string& host, std::int64_t now);
    /// Before any request: sets what forget() calls after it has hidden a host.
    void on_forgotten(std::function<void()> call) { on_forgotten_ = std::move(call); }
    /// Deletes those that were silent for a week.
    void expire(std::int64_t now);

    [[nodiscard]] std::string_view kind() const override { return Report::kKind; }
    void restore(const ReportRecord& record) override;
    void merge(const ReportRecord& record) override;
    void touch_all() override;
    void forget_channel(const std::string& channel) override;
    void take_changes(Changes& changes) override;

  private:
    using Key = std::pair<std::string, std::string>;                     ///< channel, host
    using Identity = std::tuple<std::string, std::string, std::string>;  ///< channel, name, place
    using Reports = std::map<Key, Report>;

    void put(Report report) SHOAL_REQUIRES(mutex_);
    Reports::iterator erase(Reports::iterator report) SHOAL_REQUIRES(mutex_);
    void unlist(const Report& report) SHOAL_REQUIRES(mutex_);
    void hide(const Key& key, std::int64_t now) SHOAL_REQUIRES(mutex_);
    void hide_predecessor(const Report& report) SHOAL_REQUIRES(mutex_);

    const std::size_t most_;
    std::function<void()> on_forgotten_;
    mutable Mutex mutex_;
    Reports reports_ SHOAL_GUARDED_BY(mutex_);
    /// The ids of the reports that are not hidden.
    std::map<Identity, std::set<std::string>> ids_ SHOAL_GUARDED_BY(mutex_);
    std::set<Key> changed_ SHOAL_GUARDED_BY(mutex_);
};

extern template class ReportTable<HostReport>;
extern template class ReportTable<FollowerReport>;
extern template class ReportTable<WatcherReport>;

}  // namespace shoal::tracker
