#include "client/channels/tracker_api/root_feed.hpp"

#include <fmt/format.h>

#include "channel/root.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"

namespace shoal::client {
namespace {

constexpr std::chrono::seconds kRest{60};
constexpr long kHere = 200;

}  // namespace

void RootFeed::look(std::int64_t newest, std::int64_t known, Time now) {
    newest_ = newest;
    if (newest <= known) trouble_.clear();
    if (newest <= known || request_ != 0 || now < rests_until_) return;
    asked_ = known + 1;
    request_ = http_.ask(fetch::tracker_request(fmt::format("{}?part=root&version={}", url_, asked_)),
                         channel::kMaxChannelFileBytes);
}

std::optional<std::string> RootFeed::take(const fetch::HttpLoop::News& news, std::int64_t known, Time now) {
    request_ = 0;
    if (known >= asked_) {  // another tracker was quicker
        look(newest_, known, now);
        return std::nullopt;
    }
    if (!news.error && news.head.status == kHere) return news.body;
    if (!news.error) refuse(now);  // a tracker that is only started again is back soon
    return std::nullopt;
}

void RootFeed::go_on(std::int64_t known, Time now) {
    // Who has stolen root keys could else keep us busy for ever.
    if (++taken_ % channel::kMostEarlierRoots == 0) rests_until_ = now + kRest;
    look(newest_, known, now);
}

void RootFeed::refuse(Time now) {
    rests_until_ = now + kRest;
    trouble_ = fmt::format(
        "cannot reach the channel's root {} from the trusted one: if this persists, run 'shoal follow' with "
        "the newest channel file",
        newest_);
}

}  // namespace shoal::client
