#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/base/mutex.hpp"

namespace shoal::tracker {

/// A tracker that has just started cannot know whether its database is up to date, but the followers have
/// the newest head. This tracks whether they have been heard, and when one was asked for a missing release.
/// Times are Unix seconds. Thread-safe.
class ChannelRecovery {
  public:
    explicit ChannelRecovery(std::int64_t started_at) : started_at_(started_at) {}

    /// For a channel that is not registered. It has followers, so the tracker may have lost it.
    void report_refused(std::string_view channel, std::int64_t now);
    void report_taken(std::string_view channel);
    /// Whether the channel has followers, none of which has reported since the start, and one may soon.
    /// @param last_report  of the listed hosts, also to trackers that share Redis; none: there are no hosts
    [[nodiscard]] bool awaits_reports(std::string_view channel, std::optional<std::int64_t> last_report,
                                      std::int64_t now) const;

    /// True at most once in a few seconds, so that not every follower uploads the manifest.
    bool may_ask_for_release(std::string_view channel, std::int64_t now);
    [[nodiscard]] bool has_asked_for_release(std::string_view channel, std::int64_t now) const;

  private:
    using Times = std::map<std::string, std::int64_t, std::less<>>;

    const std::int64_t started_at_;
    mutable Mutex mutex_;
    std::set<std::string, std::less<>> heard_ SHOAL_GUARDED_BY(mutex_);
    Times refused_at_ SHOAL_GUARDED_BY(mutex_);
    Times asked_at_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
