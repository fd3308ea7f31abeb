#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "channel/reports.hpp"
#include "common/base/mutex.hpp"

namespace shoal::tracker {

/// A tracker that has just started cannot know whether its database is up to date, but the followers have
/// the newest head. This tracks whether they have been heard, and when one was asked for a missing release.
/// Times are Unix seconds. Thread-safe.
class ChannelRecovery {
  public:
    explicit ChannelRecovery(std::int64_t started_at) : started_at_(started_at) {}

    // The first two are for reports of hosts that have a head.
    /// The channel is not registered, so the tracker may have lost it.
    void report_refused(std::string_view channel, std::int64_t now);
    /// @param recovered  it has brought a later head
    void report_taken(std::string_view channel, bool recovered, std::int64_t now);
    /// Whether followers may soon bring a later head or missing releases, or add themselves to the hosts.
    [[nodiscard]] bool awaits_reports(std::string_view channel,
                                      const std::vector<channel::FollowerReport>& hosts,
                                      std::int64_t now) const;

    /// True at most once in a few seconds, so that not every follower uploads the manifest.
    bool may_ask_for_release(std::string_view channel, std::int64_t now);
    [[nodiscard]] bool has_asked_for_release(std::string_view channel, std::int64_t now) const;
    /// A follower has answered, so a missing release may be asked for at once.
    void end_request(std::string_view channel, std::int64_t now);

  private:
    using Times = std::map<std::string, std::int64_t, std::less<>>;

    [[nodiscard]] bool is_starting(std::int64_t now) const;

    const std::int64_t started_at_;
    mutable Mutex mutex_;
    std::set<std::string, std::less<>> heard_ SHOAL_GUARDED_BY(mutex_);
    Times refused_at_ SHOAL_GUARDED_BY(mutex_);
    Times behind_at_ SHOAL_GUARDED_BY(mutex_);  ///< when the first report showed that
    Times asked_at_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
