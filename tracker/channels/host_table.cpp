#include "tracker/channels/host_table.hpp"

#include <algorithm>
#include <tuple>

namespace shoal::tracker {
namespace {

constexpr std::int64_t kSilence = 7 * 24 * 3600;  // seconds
// That a host is still there is written once in this time: other trackers count on it for 15 minutes.
constexpr std::int64_t kPresence = 300;
// The state of a hidden record. As a state it reaches the database and other trackers like any report.
constexpr std::string_view kReplaced = "replaced";

auto news_of(const HostRecord& record) {
    return std::tie(record.name, record.labels, record.state, record.why, record.current, record.newest,
                    record.sequence, record.place);
}

}  // namespace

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
    if (!known.place.empty() && known.state != kReplaced)
        ids_[{known.channel, known.name, known.place}].insert(known.host);
}

HostTable::Hosts::iterator HostTable::erase(Hosts::iterator host) {
    changed_.insert(host->first);
    unlist(host->second);
    return hosts_.erase(host);
}

void HostTable::hide_predecessor(const HostRecord& report) {
    const auto ids = ids_.find({report.channel, report.name, report.place});
    // Several hosts with one identity show that it does not identify a machine.
    if (ids == ids_.end() || ids->second.size() != 1) return;
    const Key key{report.channel, *ids->second.begin()};
    HostRecord old = hosts_.at(key);
    old.state = kReplaced;
    old.seen_at = std::max(old.seen_at, report.seen_at);
    put(std::move(old));
    changed_.insert(key);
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
    const bool present = known.seen_at / kPresence != report.seen_at / kPresence;
    if (present || news_of(known) != news_of(report)) changed_.insert(key);
    put(std::move(report));
    return true;
}

std::vector<HostRecord> HostTable::of(std::string_view channel) const {
    std::vector<HostRecord> all;
    {
        const Lock lock(mutex_);
        const std::string name(channel);
        for (auto host = hosts_.lower_bound({name, ""}); host != hosts_.end() && host->first.first == name;
             ++host)
            if (host->second.state != kReplaced) all.push_back(host->second);
    }
    std::stable_sort(all.begin(), all.end(),
                     [](const HostRecord& a, const HostRecord& b) { return a.name < b.name; });
    return all;
}

std::vector<HostTable::Count> HostTable::counts() const {
    std::map<std::tuple<std::string, std::string, std::int64_t>, std::size_t> counted;
    {
        const Lock lock(mutex_);
        for (const auto& [key, host] : hosts_)
            if (host.state != kReplaced) ++counted[{host.channel, host.state, host.newest}];
    }
    std::vector<Count> counts;
    for (const auto& [key, hosts] : counted)
        counts.push_back({std::get<0>(key), std::get<1>(key), std::get<2>(key), hosts});
    return counts;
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
