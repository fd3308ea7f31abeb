#include "client/channels/tracker_api/head_feed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/text/base64.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {
namespace {

using std::chrono::seconds;

constexpr std::size_t kMostNews = 64 * 1024;  // of an event, or an answer
constexpr seconds kSilence{50};               // the tracker says something each 15 s
constexpr seconds kLongestRest{60};
constexpr seconds kAskEvery{20};
constexpr int kAsks = 30;  // ten minutes
constexpr long kFound = 200;
constexpr long kNotAMember = 401;

bool read_news(std::string_view data, HeadNews& news) {
    const auto said = try_parse_json(data);
    if (!said.is_object() || !said.contains("head")) return false;
    const auto& head = said["head"];
    if (head.is_string()) {
        auto bytes = decode_base64(head.get<std::string>());
        if (!bytes) return false;
        news.head = std::move(*bytes);
    }
    const auto version = said.find("root_version");
    if (version != said.end() && version->is_number_integer()) news.root_version = *version;
    if (const auto now = said.find("now"); now != said.end() && now->is_number_integer())
        news.now = std::max<std::int64_t>(0, *now);
    return true;
}

}  // namespace

std::vector<HeadNews> HeadEvents::take(std::string_view bytes) {
    pending_ += bytes;
    std::vector<HeadNews> all;
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = pending_.find("\n\n", begin)) != std::string::npos; begin = end + 2) {
        std::string_view event = std::string_view(pending_).substr(begin, end - begin);
        constexpr std::string_view kBegin = "event: head\ndata: ";
        if (!event.starts_with(kBegin)) continue;
        event.remove_prefix(kBegin.size());
        if (HeadNews news; read_news(event, news)) all.push_back(std::move(news));
    }
    pending_.erase(0, begin);
    if (pending_.size() > kMostNews) pending_.clear();  // no tracker of ours
    return all;
}

HeadFeed::HeadFeed(fetch::HttpRequests& http, std::string url, std::function<double()> random)
    : http_(http), url_(std::move(url)), random_(std::move(random)) {}

HeadFeed::~HeadFeed() {
    if (const auto* const listening = std::get_if<Listening>(&state_)) http_.cancel(listening->id);
    if (const auto* const asking = std::get_if<Asking>(&state_)) http_.cancel(asking->id);
}

void HeadFeed::tick(Time now) {
    if (const auto* const resting = std::get_if<Resting>(&state_)) {
        if (now < resting->until) return;
        if (asks_left_ > 0) {
            --asks_left_;
            state_ = Asking{http_.ask(fetch::tracker_request(url_ + "?events=once"), kMostNews)};
        } else {
            state_ = Listening{http_.listen(fetch::tracker_request(url_ + "?events")), now, {}, false};
        }
    } else if (const auto* const listening = std::get_if<Listening>(&state_)) {
        if (now < listening->heard_at + kSilence) return;
        http_.cancel(listening->id);
        // Something between us and the tracker may keep events back until there are many.
        if (!listening->heard) asks_left_ = kAsks;
        failed("the tracker does not respond", now);
    }
}

bool HeadFeed::owns(fetch::HttpRequests::Id id) const {
    const auto* const listening = std::get_if<Listening>(&state_);
    const auto* const asking = std::get_if<Asking>(&state_);
    return (listening != nullptr && listening->id == id) || (asking != nullptr && asking->id == id);
}

std::vector<HeadNews> HeadFeed::take(const fetch::HttpLoop::News& news, Time now) {
    std::vector<HeadNews> all;
    if (auto* const listening = std::get_if<Listening>(&state_)) {
        all = listening->events.take(news.body);
        if (!all.empty()) {
            listening->heard_at = now;
            all.front().first = !std::exchange(listening->heard, true);
            failures_ = 0;
            trouble_.clear();
        }
    } else if (!news.error && news.head.status == kFound) {
        all = HeadEvents().take(news.body);
        failures_ = 0;
        trouble_.clear();
    }
    if (!news.over) return all;
    if (news.error) {
        failed(news.error->what(), now);
    } else if (news.head.status == kNotAMember) {
        failed(fmt::format("copy the current fleet file to this host and to the tracker: {} answers {}", url_,
                           news.head.reason),
               now);
    } else if (news.head.status != kFound) {
        failed(fmt::format("{} answers {}", url_, news.head.reason), now);
    } else if (std::holds_alternative<Asking>(state_)) {
        state_ = Resting{now + kAskEvery};
    } else {
        rest(now);
    }
    return all;
}

void HeadFeed::failed(std::string why, Time now) {
    trouble_ = std::move(why);
    rest(now);
}

void HeadFeed::rest(Time now) {
    constexpr int kMostDoublings = 6;
    const seconds longest = std::min(kLongestRest, seconds(1 << std::min(failures_, kMostDoublings)));
    ++failures_;
    const std::chrono::duration<double> rest = longest * (0.5 + random_() / 2);
    state_ = Resting{now + std::chrono::duration_cast<Time::duration>(rest)};
}

}  // namespace shoal::client
