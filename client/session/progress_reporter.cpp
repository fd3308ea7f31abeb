#include "client/session/progress_reporter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/torrent_info.hpp>

#include "client/session/dormant/tracker_exchange.hpp"
#include "client/session/internals/announced_id.hpp"
#include "client/session/wire/network_thread.hpp"
#include "common/net/progress_request.hpp"
#include "common/net/zone_tag.hpp"
#include "common/text/percent_encoding.hpp"

namespace shoal::client {
namespace {

constexpr std::chrono::seconds kMinReportInterval{1};
constexpr std::chrono::seconds kMaxReportInterval{300};
constexpr std::chrono::seconds kReportRetry{5};
constexpr std::size_t kMaxReportsUnderWay = 32;

/// The part of a report that never changes. For the network thread.
ProgressReporter::Description describe_for_tracker(const lt::torrent_handle& torrent, bool is_in_fleet) {
    ProgressReporter::Description description;
    const auto info = torrent.torrent_file();
    if (info == nullptr) return description;
    const lt::file_storage& files = info->orig_files();
    for (const lt::file_index_t file : files.file_range())
        if (!files.pad_file_at(file)) description.size += static_cast<std::uint64_t>(files.file_size(file));
    info->info_hashes().for_each([&](const lt::sha1_hash& hash, lt::protocol_version) {
        description.query += fmt::format("info_hash={}&", percent_encoded(hash.to_string()));
    });
    // Any tracker can ask, but a host in a fleet announces only to the fleet's own.
    const bool is_secret = info->priv() && !is_in_fleet;
    description.query +=
        fmt::format("peer_id={}&size={}&name={}", percent_encoded(internals::announced_id(torrent)),
                    description.size, percent_encoded(is_secret ? "" : files.name()));
    return description;
}

}  // namespace

void ProgressReporter::on_warning(const lt::tracker_warning_alert& alert) {
    const std::string_view text = alert.warning_message();
    const bool wants_description = text == progress_request::kDescription;
    if (!wants_description && text != progress_request::kProgress &&
        !text.starts_with(zone_tag::kSiteMessage))
        return;
    const auto torrent = torrents_.id_of(alert.handle);
    if (!torrent) return;
    Subscription& subscription = subscriptions_[{*torrent, alert.tracker_url()}];
    subscription.wants_description = wants_description;
    const lt::address local = alert.local_endpoint.address();
    const std::string source = local.is_unspecified() ? "" : local.to_string();
    std::erase(subscription.sources, source);
    subscription.sources.push_back(source);
}

void ProgressReporter::step() {
    constexpr std::chrono::milliseconds kStep{250};
    const auto now = Clock::now();
    if (now < next_step_) return;
    next_step_ = now + kStep;
    if (!under_way_.empty() && http_)
        for (const auto& answer : http_->take()) take(answer, now);
    for (auto entry = subscriptions_.begin();
         entry != subscriptions_.end() && under_way_.size() < kMaxReportsUnderWay;) {
        const bool continues = now < entry->second.due || report(entry->first, entry->second, now);
        entry = continues ? std::next(entry) : subscriptions_.erase(entry);
    }
}

bool ProgressReporter::report(const Key& key, Subscription& subscription, Clock::time_point now) {
    const auto& [id, url] = key;
    const lt::torrent_handle* const torrent = torrents_.find_awake(id);
    if (torrent == nullptr) return false;
    const TorrentStatus status = status_(id);
    if (status.state == TorrentStatus::State::kSeeding && !subscription.wants_description) return false;
    const bool is_first = !std::exchange(subscription.is_measured, true);
    subscription.received.add(now, status.downloaded);
    subscription.due = now + kMinReportInterval;
    if (status.state == TorrentStatus::State::kMetadata || status.state == TorrentStatus::State::kChecking)
        return true;
    // A rate needs two samples. A download that ends before the second one costs no report.
    if (is_first && status.state == TorrentStatus::State::kDownloading) return true;
    const auto membership = sessions_.members() ? sessions_.members()->current() : nullptr;
    const bool is_in_fleet = membership && membership->announce_url;
    Description& description = subscription.description;
    if (description.query.empty())
        description =
            on_network_thread(sessions_.main(), [&] { return describe_for_tracker(*torrent, is_in_fleet); });
    fetch::HttpRequest request;
    request.url =
        fmt::format("{}{}{}&left={}&rate={:.0f}{}", url, url.contains('?') ? '&' : '?', description.query,
                    description.size - std::min(status.bytes_have, description.size),
                    subscription.received.rate(), progress_request::kQuerySuffix);
    request.advice = "";
    request.route = fetch::Route::kDirect;
    request.redirects = false;
    request.timeout = kReportRetry;
    request.source = subscription.sources.back();
    if (membership) request.fleet_authorities = membership->tracker_authorities(url);
    if (!http_) http_.emplace(1);
    constexpr std::size_t kMaxAnswerBytes = 4096;
    under_way_.emplace(http_->ask(std::move(request), kMaxAnswerBytes), key);
    subscription.due = Clock::time_point::max();
    return true;
}

void ProgressReporter::take(const fetch::HttpLoop::News& answer, Clock::time_point now) {
    const auto request = under_way_.extract(answer.id);
    const auto entry = request ? subscriptions_.find(request.mapped()) : subscriptions_.end();
    if (entry == subscriptions_.end()) return;
    Subscription& subscription = entry->second;
    if (answer.error || answer.head.status >= 500) {
        // The announces report a tracker's errors, and the next one asks for the description again.
        subscription.wants_description = false;
        subscription.due = now + kReportRetry;
        return;
    }
    const TrackerAnswer parsed = parse_tracker_answer(answer.body);
    if (parsed.why.empty()) {
        subscription.wants_description = false;
        subscription.due =
            now + std::chrono::seconds(std::clamp<std::int64_t>(parsed.interval, kMinReportInterval.count(),
                                                                kMaxReportInterval.count()));
        return;
    }
    subscription.due = now;
    subscription.sources.pop_back();
    if (subscription.sources.empty()) subscriptions_.erase(entry);
}

}  // namespace shoal::client
