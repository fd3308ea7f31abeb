#include "tracker/channels/rollout_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <nlohmann/json.hpp>
#include <ranges>
#include <tuple>

#include "common/text/dump_json.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"

namespace shoal::tracker {
namespace {

using channel::RolloutHost;
using channel::RolloutRecord;
using channel::RolloutWave;
using ChangeState = channel::Change::State;

constexpr std::size_t kSlowestHosts = 5;
constexpr std::size_t kNamedHosts = 10;
constexpr double kNoticeable = 0.1;  // seconds
constexpr std::size_t kMaxWaves = 50;
constexpr std::size_t kMaxHostName = 64;  // characters, as the next
constexpr std::size_t kMaxReason = 200;

double hundredths(double value) {
    return std::round(100 * value) / 100;
}

std::string wave_name(const ChannelView& view) {
    const channel::Wave wave = view.wave.value_or(channel::Wave{channel::kBuckets, {}, {}});
    return channel::is_for_nobody(wave) ? "staging" : channel::describe_wave(wave);
}

RolloutHost rollout_host(const FollowerReport& report) {
    return {printable(report.host, kMaxHostName), printable(report.name, kMaxHostName), report.state,
            printable(report.why.empty() ? report.bottleneck : report.why, kMaxReason), report.seconds};
}

void set_cause(RolloutRecord& record, std::string_view cause, const std::string& host, std::string text) {
    record.cause = cause;
    record.cause_host = host;
    record.cause_text = std::move(text);
}

/// @param slowest  the report of that host
void blame_longest_phase(RolloutRecord& record, const FollowerReport& slowest) {
    const std::string& name = record.slowest.front().name;
    const double download = slowest.seconds.download.value_or(0);
    const double check = slowest.seconds.check.value_or(0);
    const double health = slowest.seconds.health.value_or(0);
    if (health > std::max(download, check))
        set_cause(record, "health", name, "--on-switch and --health on " + name);
    else if (check > download)
        set_cause(record, "check", name, "the check on " + name);
    else if (slowest.cause.empty())
        set_cause(record, "download", name, "the download on " + name);
    else
        set_cause(record, printable(slowest.cause), name,
                  fmt::format("the download on {}: {}", name, printable(slowest.bottleneck, kMaxReason)));
}

/// Counts the hosts of the last wave, and lists the remarkable ones.
void count_hosts(RolloutRecord& record, const ChannelView& view, const std::vector<FollowerReport>& reports,
                 double now) {
    RolloutWave& wave = record.waves.back();
    record.hosts = record.ready = record.failed_count = record.silent_count = 0;
    record.slowest = record.failed = record.silent = {};
    std::vector<const FollowerReport*> timed;
    for (const FollowerReport& report : reports) {
        if (report.pinned) continue;
        const bool is_about_it = report.is_about(record.release, record.digest);
        if (is_about_it && report.seconds.download) timed.push_back(&report);
        if (view.wave && !wave.is_staging() &&
            !channel::is_in(*view.wave, view.name, report.host, report.labels))
            continue;
        ++record.hosts;
        const bool has_head = is_about_it && report.sequence >= wave.sequence;
        if (report.is_silent(static_cast<std::int64_t>(now))) {
            if (std::cmp_less(record.silent_count++, kNamedHosts))
                record.silent.push_back(rollout_host(report));
        } else if (has_head && report.state == "failed") {
            if (std::cmp_less(record.failed_count++, kNamedHosts))
                record.failed.push_back(rollout_host(report));
        } else if (has_head && (wave.is_staging() ? report.has_release() : report.state == "healthy")) {
            ++record.ready;
        }
    }
    // A host that comes or goes while a staged release waits for its rollout does not prolong the staging.
    if (!wave.is_staging() || !wave.ready_at) {
        if (record.hosts == record.silent_count ||
            record.ready + record.failed_count + record.silent_count < record.hosts)
            wave.ready_at.reset();
        else if (!wave.ready_at || record.ready > wave.ready)
            wave.ready_at = now;
    }
    wave.hosts = record.hosts;
    wave.ready = record.ready;

    std::ranges::stable_sort(timed, std::greater(),
                             [](const auto* report) { return report->seconds.total(); });
    for (const FollowerReport* const report : timed | std::views::take(kSlowestHosts))
        record.slowest.push_back(rollout_host(*report));
    if (!timed.empty() && timed.front()->seconds.total() >= kNoticeable)
        blame_longest_phase(record, *timed.front());
    else
        set_cause(record, {}, {}, {});
}

/// Derives the total time, and blames what outweighs the work of the slowest host.
void sum_up(RolloutRecord& record, double now) {
    double soak = 0;
    record.seconds = 0;
    for (const RolloutWave& wave : record.waves) {
        const double end = wave.is_staging() && wave.ready_at ? *wave.ready_at : wave.ended_at.value_or(now);
        record.seconds = hundredths(record.seconds + std::max(0.0, end - wave.began_at));
        soak += wave.soak();
    }
    const double work = record.slowest.empty() ? 0 : record.slowest.front().seconds.total();
    const bool tolerated = record.outcome == "finished";
    if (!record.failed.empty() && !tolerated)
        set_cause(record, "failure", record.failed.front().name,
                  "the failure of " + record.failed.front().name);
    else if (!record.silent.empty() && !tolerated)
        set_cause(record, "silent", record.silent.front().name,
                  "the silent host " + record.silent.front().name);
    else if (soak >= 1 && soak > work)
        set_cause(record, "soak", {}, "--soak");
}

void end(RolloutRecord& record, std::string_view outcome, double now) {
    record.outcome = outcome;
    record.ended_at = record.waves.back().ended_at = now;
}

/// Whether the record is open, and its last wave is that of the channel's head.
bool is_at_work(const RolloutRecord& record, const ChannelView& view) {
    return !record.ended_at && view.package && hex(channel::view(view.digest)) == record.digest &&
           wave_name(view) == record.waves.back().name;
}

void add_reports(RolloutRecord& record, const ChannelView& view, const std::vector<FollowerReport>& reports,
                 double now) {
    count_hosts(record, view, reports, now);
    const RolloutWave& wave = record.waves.back();
    const ChangeState state = view.change ? view.change->state : ChangeState::kSent;
    if (state == ChangeState::kFinished || state == ChangeState::kFailed)
        end(record, name_of(state), now);
    else if (wave.is_staging())
        record.outcome = wave.ready_at ? "staged" : "in progress";
    else if (state == ChangeState::kSent && record.hosts == 0)
        end(record, "sent", now);
    else if (state == ChangeState::kSent && wave.ready_at && !view.wave)  // no job will record the outcome
        end(record, record.failed.empty() ? "finished" : "failed", now);
}

void begin_wave(RolloutRecord& record, const ChannelView& view, double now) {
    if (!record.waves.empty()) record.waves.back().ended_at = now;
    if (record.waves.size() >= kMaxWaves) record.waves.erase(record.waves.begin() + 1);
    record.waves.push_back({wave_name(view), printable(view.change->user), view.sequence, now});
    record.outcome = "in progress";
}

RolloutRecord begin_rollout(const ChannelView& view, double now) {
    RolloutRecord record{.sequence = view.sequence,
                         .action = std::string(name_of(view.change->action)),
                         .release = view.release.number,
                         .digest = hex(channel::view(view.digest)),
                         .name = view.releases.empty() ? "" : view.releases.back().content_name,
                         .note = view.release.note,
                         .size = view.release.size,
                         .user = printable(view.change->user),
                         .began_at = now};
    begin_wave(record, view, now);
    return record;
}

/// Of two versions of a record, the one that knows more counts.
auto progress_of(const RolloutRecord& record) {
    return std::tuple(record.waves.back().sequence, record.ended_at.has_value(),
                      record.origin_bytes.has_value(), record.updated_at);
}

}  // namespace

RolloutHistory::RolloutHistory(const ChannelTable& table, const ReportTable<FollowerReport>& followers)
    : table_(table), followers_(followers), clock_([] {
          return std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()).count();
      }) {}

double RolloutHistory::now() const {
    return hundredths(clock_());
}

const RolloutRecord* RolloutHistory::last(const std::string& channel) const {
    const auto found = records_.find(channel);
    return found == records_.end() ? nullptr : &found->second.rbegin()->second;
}

void RolloutHistory::put(const std::string& channel, RolloutRecord record) {
    Records& records = records_[channel];
    const std::int64_t sequence = record.sequence;
    records.insert_or_assign(sequence, std::move(record));
    if (records.size() > kMaxRollouts) changed_.emplace(channel, records.extract(records.begin()).key());
}

void RolloutHistory::save(const std::string& channel, RolloutRecord record) {
    record.updated_at = now();
    sum_up(record, record.updated_at);
    changed_.emplace(channel, record.sequence);
    put(channel, std::move(record));
}

void RolloutHistory::follow(const ChannelView& view) {
    // Once a stolen key that signed such a sequence is revoked, its record would stay ahead of all others.
    if (view.sequence > channel::UsedNumbers::kMax) return;
    {
        const Lock lock(mutex_);
        const RolloutRecord* const known = last(view.name);
        const bool is_new = known == nullptr || view.sequence > known->waves.back().sequence;
        const RecordedChange* const change = view.change.get();
        // A renewal keeps the change of an earlier head.
        bool begins = is_new && change != nullptr && change->sequence == view.sequence &&
                      change->state <= ChangeState::kSent;
        if (is_new && known != nullptr && !known->ended_at) {
            RolloutRecord record = *known;
            if (change != nullptr && change->state == ChangeState::kUndone) {
                record.returned_to = view.release.number;
                end(record, "undone", now());
            } else if (hex(channel::view(view.digest)) != record.digest) {
                end(record, "superseded", now());
            } else if (std::exchange(begins, false)) {
                begin_wave(record, view, now());
            }
            save(view.name, std::move(record));
        }
        if (begins) save(view.name, begin_rollout(view, now()));
    }
    observe(view);
}

void RolloutHistory::observe(const ChannelView& view) {
    const Lock lock(mutex_);
    const RolloutRecord* const known = last(view.name);
    if (known == nullptr || !is_at_work(*known, view)) return;
    RolloutRecord record = *known;
    add_reports(record, view, followers_.of(view.name), now());
    sum_up(record, now());
    if (record != *known) save(view.name, std::move(record));
}

void RolloutHistory::observe_all() {
    std::vector<std::string> names;
    {
        const Lock lock(mutex_);
        for (const auto& [name, records] : records_) {
            const RolloutRecord& record = records.rbegin()->second;
            const RolloutWave& wave = record.waves.back();
            // A wave may wait for a host for ever, so the pauses grow to a hundredth of its time.
            const bool is_due = 100 * (now() - record.updated_at) >= now() - wave.began_at;
            if (!record.ended_at && !wave.ready_at && is_due) names.push_back(name);
        }
    }
    for (const std::string& name : names)
        if (const auto view = table_.find(name)) observe(*view);
}

std::optional<RolloutRecord> RolloutHistory::conclude(const std::string& channel, std::int64_t release,
                                                      std::optional<std::int64_t> origin_bytes) {
    const Lock lock(mutex_);
    const RolloutRecord* const known = last(channel);
    if (known == nullptr || known->release != release) return std::nullopt;
    if (origin_bytes) {
        RolloutRecord record = *known;
        record.origin_bytes = origin_bytes;
        if (record.size > 0)
            record.origin_copies = hundredths(
                std::min(static_cast<double>(*origin_bytes) / static_cast<double>(record.size), 1e9));
        save(channel, std::move(record));
    }
    return *last(channel);
}

std::vector<RolloutRecord> RolloutHistory::of(const std::string& channel) const {
    const Lock lock(mutex_);
    const auto found = records_.find(channel);
    if (found == records_.end()) return {};
    return found->second | std::views::values | std::ranges::to<std::vector>();
}

std::int64_t RolloutHistory::head_at(const std::string& channel) const {
    const Lock lock(mutex_);
    const RolloutRecord* const record = last(channel);
    if (record == nullptr) return 0;
    const double began_at = record->waves.back().began_at;
    return static_cast<std::int64_t>(record->returned_to != 0 ? record->ended_at.value_or(began_at)
                                                              : began_at);
}

void RolloutHistory::restore(const ReportRecord& record) {
    RolloutRecord rollout = channel::read_rollout(channel::parse_report(record.json));
    const Lock lock(mutex_);
    put(record.channel, std::move(rollout));
}

void RolloutHistory::merge(const ReportRecord& record) {
    RolloutRecord theirs = channel::read_rollout(channel::parse_report(record.json));
    const Lock lock(mutex_);
    const Records& records = records_[record.channel];
    const auto ours = records.find(theirs.sequence);
    if (ours != records.end() && progress_of(ours->second) == progress_of(theirs)) return;
    changed_.emplace(record.channel, theirs.sequence);  // also where ours is later: the others get it again
    if (ours == records.end() || progress_of(ours->second) < progress_of(theirs))
        put(record.channel, std::move(theirs));
}

void RolloutHistory::touch_all() {
    const Lock lock(mutex_);
    for (const auto& [name, records] : records_)
        for (const auto& [sequence, record] : records) changed_.emplace(name, sequence);
}

void RolloutHistory::forget_channel(const std::string& channel) {
    const Lock lock(mutex_);
    if (const auto gone = records_.extract(channel))
        for (const auto& [sequence, record] : gone.mapped()) changed_.emplace(channel, sequence);
}

void RolloutHistory::take_changes(Changes& changes) {
    const Lock lock(mutex_);
    for (const auto& [name, sequence] : std::exchange(changed_, {})) {
        ReportRecord record{std::string(kind()), name, std::to_string(sequence)};
        const auto records = records_.find(name);
        if (records != records_.end() && records->second.contains(sequence))
            record.json = dump_json(channel::rollout_json(records->second.at(sequence)));
        (record.json.empty() ? changes.removed_reports : changes.reports).push_back(std::move(record));
    }
}

}  // namespace shoal::tracker
