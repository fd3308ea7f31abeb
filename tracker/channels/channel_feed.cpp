#include "tracker/channels/channel_feed.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <utility>

namespace shoal::tracker {
namespace {

/// While Redis is away nobody takes what is for others. They are told everything when it is back.
constexpr std::size_t kMostWaiting = 100'000;

template <class Records>
void append(Records& to, const Records& from) {
    to.insert(to.end(), from.begin(), from.end());
}

void append(Changes& to, const Changes& from) {
    append(to.removed_channels, from.removed_channels);
    append(to.channels, from.channels);
    append(to.removed_releases, from.removed_releases);
    append(to.releases, from.releases);
    append(to.removed_reports, from.removed_reports);
    append(to.reports, from.reports);
    append(to.events, from.events);
}

/// Removals of a batch come before its records, so what was removed since may not be among them.
void forget_removed(Changes& waiting, const Changes& news) {
    for (const std::string& name : news.removed_channels) {
        const auto of_it = [&name](const auto& record) { return record.channel == name; };
        std::erase_if(waiting.channels, [&name](const ChannelRecord& record) { return record.name == name; });
        std::erase_if(waiting.releases, of_it);
        std::erase_if(waiting.reports, of_it);
        std::erase_if(waiting.events, of_it);
    }
    for (const ReleaseRecord& gone : news.removed_releases)
        std::erase_if(waiting.releases, [&gone](const ReleaseRecord& record) {
            return record.channel == gone.channel && record.digest == gone.digest;
        });
    for (const ReportRecord& gone : news.removed_reports)
        std::erase_if(waiting.reports,
                      [&gone](const ReportRecord& record) { return record.key() == gone.key(); });
}

void follow(Changes& waiting, const Changes& news) {
    forget_removed(waiting, news);
    append(waiting, news);
}

void keep_last_of_each(std::vector<ReportRecord>& reports) {
    std::set<std::tuple<std::string, std::string, std::string>> seen;
    std::vector<ReportRecord> kept;
    for (auto report = reports.rbegin(); report != reports.rend(); ++report)
        if (seen.emplace(report->key()).second) kept.push_back(std::move(*report));
    std::reverse(kept.begin(), kept.end());
    reports = std::move(kept);
}

template <class Records, class Same>
void leave_out(Records& news, const Records& heard, const Same& same) {
    std::erase_if(news, [&](const auto& one) {
        return std::any_of(heard.begin(), heard.end(), [&](const auto& other) { return same(one, other); });
    });
}

void leave_out(Changes& news, const Changes& heard) {
    constexpr std::equal_to<> kEqual;
    leave_out(news.removed_channels, heard.removed_channels, kEqual);
    leave_out(news.channels, heard.channels, [](const ChannelRecord& one, const ChannelRecord& other) {
        return one.name == other.name && one.root == other.root && one.publication == other.publication;
    });
    leave_out(news.releases, heard.releases, [](const ReleaseRecord& one, const ReleaseRecord& other) {
        return one.channel == other.channel && one.digest == other.digest;
    });
    leave_out(news.reports, heard.reports, kEqual);
    leave_out(news.events, heard.events, kEqual);
}

}  // namespace

void ChannelFeed::look(const Changes* heard) {
    Changes news;
    channels_.table.take_changes(news);
    for (ReportSource* const source : channels_.reports()) source->take_changes(news);
    channels_.log.take_changes(news);
    if (news.empty()) return;
    follow(for_database_, news);
    // While the database cannot be written nobody takes these, and anybody may report again and again.
    if (for_database_.reports.size() > 2 * reports_waiting_) {
        keep_last_of_each(for_database_.reports);
        reports_waiting_ = for_database_.reports.size();
    }
    if (!shares_) return;
    if (heard != nullptr) leave_out(news, *heard);
    follow(for_others_, news);
    if (for_others_.size() > kMostWaiting) for_others_ = {};
}

void ChannelFeed::take_changes(Changes& changes) {
    const Lock lock(mutex_);
    look();
    append(changes, std::exchange(for_database_, {}));
    reports_waiting_ = 0;
}

void ChannelFeed::ForTrackers::take_changes(Changes& changes) {
    const Lock lock(feed_.mutex_);
    feed_.look();
    append(changes, std::exchange(feed_.for_others_, {}));
}

void ChannelFeed::share() {
    const Lock lock(mutex_);
    look();
    shares_ = true;
    channels_.table.touch_all();
    for (ReportSource* const source : channels_.reports()) source->touch_all();
    for (const ChannelView& channel : channels_.table.all())
        append(for_others_.events, channels_.log.of(channel.name));
}

void ChannelFeed::hear(const Changes& heard, const std::function<void()>& merge) {
    const Lock lock(mutex_);
    look();
    merge();
    look(&heard);
}

bool ChannelFeed::merge(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases) {
    Changes heard;
    heard.channels = {record};
    heard.releases = releases;
    bool news = false;
    hear(heard, [&] { news = channels_.table.merge(record, releases); });
    return news;
}

void ChannelFeed::merge(const ReportRecord& record) {
    Changes heard;
    heard.reports = {record};
    hear(heard, [&] {
        ReportSource* const source = channels_.reports_of(record.kind);
        if (source != nullptr && (source == &channels_.hosts || channels_.table.find(record.channel)))
            source->merge(record);
    });
}

void ChannelFeed::merge(const EventRecord& record) {
    Changes heard;
    heard.events = {record};
    hear(heard, [&] {
        if (channels_.table.find(record.channel)) channels_.log.merge(record);
    });
}

void ChannelFeed::remove(const std::string& channel) {
    Changes heard;
    heard.removed_channels = {channel};
    hear(heard, [&] { channels_.remove(channel); });
}

}  // namespace shoal::tracker
