#include "tracker/channels/report_table.hpp"

#include <algorithm>
#include <concepts>
#include <iterator>
#include <nlohmann/json.hpp>

namespace shoal::tracker {
namespace {

template <class Report>
Report report_in(const ReportRecord& record) {
    auto report = channel::read_report<Report>(channel::parse_report(record.json));
    report.channel = record.channel;
    return report;
}

}  // namespace

template <class Report>
void ReportTable<Report>::unlist(const Report& report) {
    const auto ids = ids_.find({report.channel, report.name, report.place});
    if (ids == ids_.end()) return;
    ids->second.erase(report.host);
    if (ids->second.empty()) ids_.erase(ids);
}

template <class Report>
void ReportTable<Report>::put(Report report) {
    Report& known = reports_[{report.channel, report.host}];
    unlist(known);
    known = std::move(report);
    if (!known.hidden) ids_[{known.channel, known.name, known.place}].insert(known.host);
}

template <class Report>
auto ReportTable<Report>::erase(Reports::iterator report) -> Reports::iterator {
    changed_.insert(report->first);
    unlist(report->second);
    return reports_.erase(report);
}

template <class Report>
void ReportTable<Report>::hide(const Key& key, std::int64_t now) {
    Report old = reports_.at(key);
    old.hidden = true;
    old.seen_at = std::max(old.seen_at, now);
    put(std::move(old));
    changed_.insert(key);
}

template <class Report>
void ReportTable<Report>::hide_predecessor(const Report& report) {
    // Several hosts with one identity show that it does not identify a machine.
    const auto same = ids_.find({report.channel, report.name, report.place});
    if (!report.place.empty() && same != ids_.end() && same->second.size() == 1)
        return hide({report.channel, *same->second.begin()}, report.seen_at);
    // The address or the directory may have changed.
    const auto has_the_name = [&](const auto& entry) {
        return std::get<0>(entry.first) == report.channel && std::get<1>(entry.first) == report.name;
    };
    const auto first = ids_.lower_bound({report.channel, report.name, ""});
    if (first == ids_.end() || !has_the_name(*first) || first->second.size() != 1) return;
    if (const auto next = std::next(first); next != ids_.end() && has_the_name(*next)) return;
    const Key key{report.channel, *first->second.begin()};
    if (reports_.at(key).is_silent(report.seen_at)) hide(key, report.seen_at);
}

template <class Report>
bool ReportTable<Report>::report(Report report) {
    const Lock lock(mutex_);
    const Key key{report.channel, report.host};
    const auto found = reports_.find(key);
    const Report* const known = found == reports_.end() ? nullptr : &found->second;
    if (known == nullptr && reports_.size() >= most_) return false;
    if constexpr (std::same_as<Report, FollowerReport>) {
        const bool same = known != nullptr && !known->hidden && known->state == report.state &&
                          known->newest == report.newest;
        report.since = same ? known->since : report.seen_at;
    }
    // A clone that could not store its new id returns to the old one after a restart.
    if (known == nullptr || (!known->place.empty() && known->place != report.place)) hide_predecessor(report);
    report.hidden = false;
    put(std::move(report));
    // The database and other trackers need the time of each report to tell whether a host is silent.
    changed_.insert(key);
    return true;
}

template <class Report>
bool ReportTable<Report>::has_other_instance(const Report& report) const {
    const Lock lock(mutex_);
    const auto found = reports_.find({report.channel, report.host});
    return found != reports_.end() && !found->second.instance.empty() &&
           found->second.instance != report.instance;
}

template <class Report>
std::optional<Report> ReportTable<Report>::find(const std::string& channel, const std::string& host) const {
    const Lock lock(mutex_);
    const auto found = reports_.find({channel, host});
    if (found == reports_.end() || found->second.hidden) return std::nullopt;
    return found->second;
}

template <class Report>
void ReportTable<Report>::visit(std::string_view channel,
                                const std::function<void(const Report&)>& take) const {
    const Lock lock(mutex_);
    const std::string name(channel);
    for (auto one = reports_.lower_bound({name, ""}); one != reports_.end() && one->first.first == name;
         ++one)
        if (!one->second.hidden) take(one->second);
}

template <class Report>
std::vector<Report> ReportTable<Report>::of(std::string_view channel) const {
    std::vector<Report> all;
    visit(channel, [&](const Report& report) { all.push_back(report); });
    std::ranges::sort(all, {}, [](const Report& report) { return std::tie(report.name, report.host); });
    return all;
}

template <class Report>
void ReportTable<Report>::forget(const std::string& channel, const std::string& host, std::int64_t now) {
    {
        const Lock lock(mutex_);
        const Key key{channel, host};
        if (!reports_.contains(key)) return;
        hide(key, now);
    }
    if (on_forgotten_) on_forgotten_();
}

template <class Report>
void ReportTable<Report>::forget_channel(const std::string& channel) {
    const Lock lock(mutex_);
    for (auto one = reports_.lower_bound({channel, ""});
         one != reports_.end() && one->first.first == channel;)
        one = erase(one);
}

template <class Report>
void ReportTable<Report>::expire(std::int64_t now) {
    constexpr std::int64_t kWeek = std::int64_t{7} * 24 * 3600;
    const Lock lock(mutex_);
    for (auto one = reports_.begin(); one != reports_.end();)
        one = one->second.seen_at + kWeek > now ? std::next(one) : erase(one);
}

template <class Report>
void ReportTable<Report>::restore(const ReportRecord& record) {
    auto report = report_in<Report>(record);
    const Lock lock(mutex_);
    put(std::move(report));
}

template <class Report>
void ReportTable<Report>::merge(const ReportRecord& record) {
    auto report = report_in<Report>(record);
    const Lock lock(mutex_);
    const Key key{report.channel, report.host};
    const auto known = reports_.find(key);
    if (known != reports_.end() && report.seen_at == known->second.seen_at)
        report.instance = known->second.instance;
    if (known == reports_.end() ? reports_.size() >= most_ : known->second == report) return;
    changed_.insert(key);  // also where this one's is later: the others get it again
    // Within a second, the last one to arrive counts.
    if (known == reports_.end() || known->second.seen_at <= report.seen_at) put(std::move(report));
}

template <class Report>
void ReportTable<Report>::touch_all() {
    const Lock lock(mutex_);
    for (const auto& [key, report] : reports_) changed_.insert(key);
}

template <class Report>
void ReportTable<Report>::take_changes(Changes& changes) {
    const Lock lock(mutex_);
    for (const Key& key : std::exchange(changed_, {})) {
        ReportRecord record{std::string(Report::kKind), key.first, key.second};
        const auto found = reports_.find(key);
        if (found == reports_.end()) {
            changes.removed_reports.push_back(std::move(record));
            continue;
        }
        Report stored = found->second;
        stored.instance.clear();
        record.json = channel::write_report(stored);
        changes.reports.push_back(std::move(record));
    }
}

template class ReportTable<HostReport>;
template class ReportTable<FollowerReport>;
template class ReportTable<WatcherReport>;

}  // namespace shoal::tracker
