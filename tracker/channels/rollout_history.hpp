#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "channel/rollout_record.hpp"
#include "tracker/channels/channel_table.hpp"
#include "tracker/channels/report_table.hpp"

namespace shoal::tracker {

/// Records each channel's rollouts from its heads, its changes and its followers' reports, so that a rollout
/// has a record even if no job waits for it. Thread-safe.
class RolloutHistory final : public ReportSource {
  public:
    static constexpr std::size_t kMaxRollouts = 100;  ///< of a channel

    RolloutHistory(const ChannelTable& table, const ReportTable<FollowerReport>& followers);
    /// Before any request: replaces the system's clock. @param clock  returns Unix seconds
    void use_clock(std::function<double()> clock) { clock_ = std::move(clock); }

    /// Call it after the channel has got a head or a change.
    void follow(const ChannelView& view);
    /// Adds the followers' reports to the channel's open rollout.
    void observe(const ChannelView& view);
    /// The same for all channels whose hosts are still at work.
    void observe_all();
    /// Returns the channel's last rollout if that is of this release.
    /// @param origin_bytes  what the origin has sent for it; none: unknown
    std::optional<channel::RolloutRecord> conclude(const std::string& channel, std::int64_t release,
                                                   std::optional<std::int64_t> origin_bytes);

    /// The oldest first.
    [[nodiscard]] std::vector<channel::RolloutRecord> of(const std::string& channel) const;
    /// When hosts were last asked to do something; 0: unknown.
    [[nodiscard]] std::int64_t head_at(const std::string& channel) const;

    [[nodiscard]] std::string_view kind() const override { return channel::RolloutRecord::kKind; }
    void restore(const ReportRecord& record) override;
    void merge(const ReportRecord& record) override;
    void touch_all() override;
    void forget_channel(const std::string& channel) override;
    void take_changes(Changes& changes) override;

  private:
    using Records = std::map<std::int64_t, channel::RolloutRecord>;  ///< by sequence

    [[nodiscard]] double now() const;
    /// Null: the channel has none.
    [[nodiscard]] const channel::RolloutRecord* last(const std::string& channel) const SHOAL_REQUIRES(mutex_);
    /// Stamps and keeps a record that has changed.
    void save(const std::string& channel, channel::RolloutRecord record) SHOAL_REQUIRES(mutex_);
    void put(const std::string& channel, channel::RolloutRecord record) SHOAL_REQUIRES(mutex_);

    const ChannelTable& table_;
    const ReportTable<FollowerReport>& followers_;
    std::function<double()> clock_;
    mutable Mutex mutex_;
    std::map<std::string, Records> records_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::pair<std::string, std::int64_t>> changed_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
