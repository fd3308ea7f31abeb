#include "tracker/channels/host_table.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

namespace shoal::tracker {
namespace {

constexpr std::int64_t kSilence = 7 * 24 * 3600;  // seconds
constexpr std::int64_t kMissedReports = 3;
// The state of a hidden record. As a state it reaches the database and other trackers like any report.
constexpr std::string_view kReplaced = "replaced";
constexpr std::string_view kStoppedLabel = "stopped";

}  // namespace

bool is_silent(const HostRecord& host, std::int64_t now) {
    return now - host.seen_at >= kMissedReports * (host.interval == 0 ? kMaxReportInterval : host.interval);
}

void HostTable::unlist(const HostRecord& record) {
    const auto ids = ids_.find({record.channel, record.name, record.place});
    if (ids == ids_.end()) return;
    ids->second.erase(record.host);
    if (ids->second.empty()) ids_.erase(ids);
}

void HostTable::put(HostRecord record) {
    HostRecord& known = hosts_[{record.channel, record.host}];
    unlist(known);
    known = std::move(record);
    if (known.state != kReplaced) ids_[{known.channel, known.name, known.place}].insert(known.host);
}

HostTable::Hosts::iterator HostTable::erase(Hosts::iterator host) {
    changed_.insert(host->first);
    unlist(host->second);
    return hosts_.erase(host);
}

void HostTable::hide(const Key& key, std::int64_t now) {
    HostRecord old = hosts_.at(key);
    old.state = kReplaced;
    old.seen_at = std::max(old.seen_at, now);
    put(std::move(old));
    changed_.insert(key);
}

void HostTable::hide_predecessor(const HostRecord& report) {
    // Several hosts with one identity show that it does not identify a machine.
    const auto same = ids_.find({report.channel, report.name, report.place});
    if (!report.place.empty() && same != ids_.end() && same->second.size() == 1)
        return hide({report.channel, *same->second.begin()}, report.seen_at);
    // The address or the directory may have changed, or the predecessor reported to another tracker.
    const auto has_the_name = [&](const auto& entry) {
        return std::get<0>(entry.first) == report.channel && std::get<1>(entry.first) == report.name;
    };
    const auto first = ids_.lower_bound({report.channel, report.name, ""});
    if (first == ids_.end() || !has_the_name(*first) || first->second.size() != 1) return;
    if (const auto next = std::next(first); next != ids_.end() && has_the_name(*next)) return;
    const Key key{report.channel, *first->second.begin()};
    if (is_silent(hosts_.at(key), report.seen_at)) hide(key, report.seen_at);
}

bool HostTable::report(HostRecord report) {
    const Lock lock(mutex_);
    const Key key{report.channel, report.host};
    const auto found = hosts_.find(key);
    if (found == hosts_.end()) {
        if (hosts_.size() >= most_) return false;
        report.since = report.seen_at;
        hide_predecessor(report);
        put(std::move(report));
        changed_.insert(key);
        return true;
    }
    const HostRecord& known = found->second;
    const bool same = known.state == report.state && known.newest == report.newest;
    report.since = same ? known.since : report.seen_at;
    // The database and other trackers need the time of the last report to tell whether a host is silent.
    changed_.insert(key);
    // A clone that could not store its new id returns to the old one after a restart.
    if (!known.place.empty() && known.place != report.place) hide_predecessor(report);
    put(std::move(report));
    return true;
}

bool HostTable::has_other_instance(const HostRecord& report) const {
    const Lock lock(mutex_);
    const auto found = hosts_.find({report.channel, report.host});
    return found != hosts_.end() && !found->second.instance.empty() &&
           found->second.instance != report.instance;
}

std::string_view WatcherReport::state(std::int64_t now) const {
    if (stopped) return "stopped";
    if (now - seen_at >= kMissedReports * interval) return "silent";
    return problem.empty() ? "running" : "failing";
}

void HostTable::report_watcher(const WatcherReport& report) {
    HostRecord record;
    record.channel = report.channel;
    record.host = kWatcherId;
    record.name = report.name;
    if (report.stopped) record.labels = kStoppedLabel;
    record.state = kReplaced;
    record.why = report.problem;
    record.digest = report.source;
    record.interval = report.interval;
    record.seen_at = report.seen_at;
    const Lock lock(mutex_);
    changed_.emplace(record.channel, record.host);
    put(std::move(record));
}

std::optional<WatcherReport> HostTable::watcher(const std::string& channel) const {
    const Lock lock(mutex_);
    const auto found = hosts_.find({channel, std::string(kWatcherId)});
    if (found == hosts_.end()) return std::nullopt;
    const HostRecord& record = found->second;
    return WatcherReport{channel,         record.name,    record.why,   record.labels == kStoppedLabel,
                         record.interval, record.seen_at, record.digest};
}

void HostTable::visit(std::string_view channel, const std::function<void(const HostRecord&)>& take) const {
    const Lock lock(mutex_);
    const std::string name(channel);
    for (auto host = hosts_.lower_bound({name, ""}); host != hosts_.end() && host->first.first == name;
         ++host)
        if (host->second.state != kReplaced) take(host->second);
}

std::vector<HostRecord> HostTable::of(std::string_view channel) const {
    std::vector<HostRecord> all;
    visit(channel, [&](const HostRecord& host) { all.push_back(host); });
    std::stable_sort(all.begin(), all.end(),
                     [](const HostRecord& a, const HostRecord& b) { return a.name < b.name; });
    return all;
}

void HostTable::forget(const std::string& channel, const std::string& host, std::int64_t now) {
    {
        const Lock lock(mutex_);
        const Key key{channel, host};
        if (!hosts_.contains(key)) return;
        hide(key, now);
    }
    if (on_forgotten_) on_forgotten_();
}

void HostTable::forget_channel(std::string_view channel) {
    const Lock lock(mutex_);
    const std::string name(channel);
    for (auto host = hosts_.lower_bound({name, ""}); host != hosts_.end() && host->first.first == name;)
        host = erase(host);
}

void HostTable::expire(std::int64_t now) {
    const Lock lock(mutex_);
    for (auto host = hosts_.begin(); host != hosts_.end();) {
        if (host->second.seen_at + kSilence > now) {
            ++host;
            continue;
        }
        host = erase(host);
    }
}

void HostTable::merge(HostRecord record) {
    const Lock lock(mutex_);
    const Key key{record.channel, record.host};
    const auto known = hosts_.find(key);
    if (known != hosts_.end() && record.place.empty()) record.place = known->second.place;
    if (known != hosts_.end() && record.seen_at == known->second.seen_at)
        record.instance = known->second.instance;
    if (known == hosts_.end() ? hosts_.size() >= most_ : known->second == record) return;
    changed_.insert(key);  // also where this one's is later: the others are told it again
    // Within a second the last that was told counts.
    if (known == hosts_.end() || known->second.seen_at <= record.seen_at) put(std::move(record));
}

void HostTable::touch_all() {
    const Lock lock(mutex_);
    for (const auto& [key, host] : hosts_) changed_.insert(key);
}

void HostTable::take_changes(Changes& changes) {
    const Lock lock(mutex_);
    for (const Key& key : std::exchange(changed_, {})) {
        const auto found = hosts_.find(key);
        if (found != hosts_.end()) {
            changes.hosts.push_back(found->second);
            continue;
        }
        HostRecord gone;
        std::tie(gone.channel, gone.host) = key;
        changes.removed_hosts.push_back(std::move(gone));
    }
}

void HostTable::restore(const HostRecord& record) {
    const Lock lock(mutex_);
    put(record);
}

}  // namespace shoal::tracker
