#include "tracker/channels/channel_recovery.hpp"

#include <algorithm>
#include <cstddef>

#include "channel/channel_name.hpp"

namespace shoal::tracker {
namespace {

constexpr std::int64_t kFollowerInterval = 16;  // seconds; every running follower reports within this time
constexpr std::int64_t kFollowerRetry = 7;      // seconds; the same for a follower that has lost its tracker
constexpr std::int64_t kAskInterval = 2;        // seconds
constexpr std::size_t kMaxUnknownChannels = 1000;

template <class Times>
bool is_recent(const Times& times, std::string_view channel, std::int64_t now, std::int64_t seconds) {
    const auto found = times.find(channel);
    return found != times.end() && now >= found->second && now - found->second < seconds;
}

}  // namespace

void ChannelRecovery::report_refused(std::string_view channel, std::int64_t now) {
    if (!channel::name_problem(channel).empty()) return;
    const Lock lock(mutex_);
    if (refused_at_.size() >= kMaxUnknownChannels) refused_at_.clear();
    refused_at_.insert_or_assign(std::string(channel), now);
    heard_.erase(std::string(channel));
}

void ChannelRecovery::report_taken(std::string_view channel, bool recovered, std::int64_t now) {
    const Lock lock(mutex_);
    const bool is_first = !heard_.contains(channel);
    if (is_first) heard_.emplace(channel);
    if (recovered && (is_first || is_starting(now))) behind_at_.insert_or_assign(std::string(channel), now);
}

bool ChannelRecovery::is_starting(std::int64_t now) const {
    return now >= started_at_ && now - started_at_ < kFollowerInterval;
}

bool ChannelRecovery::awaits_reports(std::string_view channel,
                                     const std::vector<channel::FollowerReport>& hosts,
                                     std::int64_t now) const {
    // The report may have gone to a tracker that shares Redis with this one.
    const auto has_confirmed = [this](const channel::FollowerReport& host) {
        return host.sequence > 0 && host.seen_at > started_at_;
    };
    const auto was_stored = [this](const channel::FollowerReport& host) {
        return host.sequence > 0 || host.seen_at < started_at_;
    };
    const Lock lock(mutex_);
    if (is_recent(behind_at_, channel, now, kFollowerRetry)) return true;
    if (heard_.contains(channel) || std::ranges::any_of(hosts, has_confirmed)) return false;
    return (is_starting(now) && std::ranges::any_of(hosts, was_stored)) ||
           is_recent(refused_at_, channel, now, kFollowerInterval);
}

bool ChannelRecovery::may_ask_for_release(std::string_view channel, std::int64_t now) {
    const Lock lock(mutex_);
    if (is_recent(asked_at_, channel, now, kAskInterval)) return false;
    asked_at_.insert_or_assign(std::string(channel), now);
    return true;
}

void ChannelRecovery::end_request(std::string_view channel, std::int64_t now) {
    const Lock lock(mutex_);
    asked_at_.insert_or_assign(std::string(channel), now - kAskInterval);
}

bool ChannelRecovery::has_asked_for_release(std::string_view channel, std::int64_t now) const {
    const Lock lock(mutex_);
    return is_recent(asked_at_, channel, now, kFollowerInterval);
}

}  // namespace shoal::tracker
