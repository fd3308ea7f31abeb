#include "client/push/origin/push_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>
#include <utility>

#include "client/output/print.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/standard_error.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

using EventFields = nlohmann::ordered_json;

constexpr std::size_t kSlowestShown = 5;
constexpr std::chrono::seconds kPlainLineEvery{10};

struct OutcomeWords {
    std::string_view json;
    std::string_view done;
    std::string_view predicted;
};

const OutcomeWords& words_for(Outcome outcome) {
    static constexpr std::array<OutcomeWords, 5> kWords{{
        {"created", "created", "would be created"},
        {"replaced", "replaced", "would be replaced"},
        {"unchanged", "already up to date", "already up to date"},
        {"source", "is the source itself", "is the source itself"},
        {"not_installed", "", "not checked, because shoal would be installed first"},
    }};
    return kWords.at(static_cast<std::size_t>(outcome));
}

/// The push goes on if nobody reads its output any more; fmt::print would throw.
void print_line(const std::string& text) {
    std::fputs((text + "\n").c_str(), stdout);
    std::fflush(stdout);
}

void print_event(std::string_view name, const ContentFacts& content, const EventFields& fields) {
    EventFields object = {{"event", name}, {"name", content.name}};
    if (!content.info_hash.empty()) object["info_hash"] = content.info_hash;
    object.update(fields);
    print_line(dump_json(object));
}

/// Such a terminal cannot move its cursor up to redraw several lines.
bool is_dumb_terminal() {
    const char* const terminal = std::getenv("TERM");
    return terminal != nullptr && std::string_view(terminal) == "dumb";
}

double fraction_of(std::uint64_t done, std::uint64_t total) {
    return total == 0 ? 0 : std::min(1.0, static_cast<double>(done) / static_cast<double>(total));
}

std::uint64_t bytes_present(const HostStatus& host) {
    return host.state == HostState::kDownloading ? host.progress.bytes_done : host.progress.delivering;
}

/// An agent of version 0.4.0 reports no total.
bool reports_check(const HostStatus& host) {
    return host.state == HostState::kChecking && host.progress.bytes_to_check > 0 &&
           host.progress.delivering == 0;
}

double fraction_checked(const HostStatus& host) {
    return reports_check(host) ? fraction_of(host.progress.bytes_done, host.progress.bytes_to_check) : 0;
}

EventFields seconds_or_null(std::optional<std::chrono::milliseconds> time) {
    return time ? EventFields(static_cast<double>(time->count()) / 1000) : EventFields();
}

std::string describe_result(const Done& done, bool dry_run) {
    const OutcomeWords& words = words_for(done.outcome);
    std::string text = done.path.empty() ? "" : done.path + " ";
    if (!done.link_target.empty()) text += fmt::format("(a link to {}) ", done.link_target);
    text += done.filled && done.outcome == Outcome::kReplaced ? (dry_run ? "would be updated" : "updated")
            : dry_run                                         ? words.predicted
                                                              : words.done;
    const TreeChanges& changes = done.changes;
    if (!done.difference.empty()) return text + " (" + done.difference + ")";
    if (changes.attributes > 0)
        text += fmt::format("; permissions or times of {} {}", count_of(changes.attributes, "path"),
                            dry_run ? "would be updated" : "updated");
    if (changes.deleted > 0) text += fmt::format("; {} deleted", count_of(changes.deleted, "path"));
    if (changes.moved > 0)
        text += fmt::format("; {} moved to {}", count_of(changes.moved, "extra path"), changes.moved_to);
    return text;
}

/// The failure with "HOST" in place of each word that is the host's name.
std::string common_text(const HostStatus& host) {
    std::vector<std::string_view> words = split_at(host.failure.message, ' ');
    for (std::string_view& word : words) {
        const std::string_view name = word.substr(word.rfind('@') + 1);
        if (name == host.address || name == host.address + ":")
            word = name == host.address ? "HOST" : "HOST:";
    }
    return fmt::format("{}", fmt::join(words, " "));
}

/// Returns them as ranges.
std::string names_of(const std::vector<HostStatus>& hosts, bool (*chosen)(const HostStatus&)) {
    std::vector<std::string> names;
    for (const HostStatus& host : hosts)
        if (chosen(host)) names.push_back(host.name);
    return compress_hosts(names);
}

std::string shortened(const std::string& names) {
    constexpr std::size_t kMaxBytes = 40;
    return names.size() <= kMaxBytes ? names : names.substr(0, kMaxBytes - 3) + "...";
}

struct Totals {
    std::size_t connected = 0;
    std::size_t done = 0;
    std::size_t failed = 0;
    std::uint64_t bytes = 0;  ///< these two leave out failed hosts
    std::uint64_t bytes_done = 0;
    std::uint64_t downloaded = 0;
    std::vector<const HostStatus*> slowest;
};

Totals add_up(const std::vector<HostStatus>& hosts, std::uint64_t content_bytes) {
    Totals totals;
    for (const HostStatus& host : hosts) {
        totals.downloaded += std::max(host.done.downloaded, host.progress.downloaded);
        if (host.state == HostState::kFailed) {
            ++totals.failed;
            continue;
        }
        if (host.state >= HostState::kConnected) ++totals.connected;
        if (host.finished()) ++totals.done;
        totals.bytes += content_bytes;
        totals.bytes_done += host.finished() ? content_bytes : std::min(content_bytes, bytes_present(host));
        if (!host.finished() && host.state != HostState::kQueued) totals.slowest.push_back(&host);
    }
    std::ranges::stable_sort(totals.slowest, {}, [](const HostStatus* host) {
        return std::tuple(host->state, bytes_present(*host), fraction_checked(*host));
    });
    totals.slowest.resize(std::min(totals.slowest.size(), kSlowestShown));
    return totals;
}

}  // namespace

PushReport::PushReport(Style style, const ContentFacts& content, Clock::time_point now)
    : style_(style),
      content_(content),
      started_(now),
      lines_(!style.json && !style.quiet && !is_dumb_terminal()),
      next_print_(style.json || lines_.enabled() ? now : now + kPlainLineEvery) {}

double PushReport::seconds_at(Clock::time_point now) const {
    return static_cast<double>((now - started_) / std::chrono::milliseconds(1)) / 1000;
}

void PushReport::measure_preparations(const std::vector<HostStatus>& hosts, std::optional<double> hashed,
                                      Clock::time_point now) {
    constexpr std::uint64_t kSteps = 1'000'000'000;  // the size of the source may not be known yet
    hashing_.update(static_cast<std::uint64_t>(hashed.value_or(0) * kSteps), kSteps, now);
    for (const HostStatus& host : hosts)
        if (reports_check(host))
            checks_[host.name].update(host.progress.bytes_done, host.progress.bytes_to_check, now);
}

std::optional<PushReport::Preparation> PushReport::check_of(const HostStatus& host) const {
    if (!reports_check(host)) return std::nullopt;
    return Preparation{fraction_checked(host), checks_.at(host.name).time_left()};
}

std::string PushReport::describe_host(const HostStatus& host, Clock::time_point now) const {
    const auto check = check_of(host);
    if (!check || !host.is_responsive(now)) return host.activity(now);
    return fmt::format("{} ({:.0f}%{})", host.activity(now), 100 * check->fraction,
                       check->left ? ", " + format_duration(*check->left) + " left" : "");
}

void PushReport::progress(const std::vector<HostStatus>& hosts, std::optional<double> hashed,
                          Clock::time_point now) {
    const Totals totals = add_up(hosts, content_.bytes);
    const bool all_started = totals.connected + totals.failed == hosts.size();
    if (!failures_.empty() &&
        now - first_failure_ >= (all_started ? std::chrono::seconds(1) : kPlainLineEvery))
        flush();
    if (totals.downloaded == 0) rate_ = RateMeter();  // the time before the first byte would lower the rate
    rate_.add(now, totals.downloaded);
    measure_preparations(hosts, hashed, now);
    if (now < next_print_ || (style_.quiet && !style_.json)) return;
    if (!lines_.enabled()) next_print_ = now + (style_.json ? std::chrono::seconds(1) : kPlainLineEvery);
    auto left = rate_.time_left(totals.bytes - totals.bytes_done);
    for (const HostStatus* host : totals.slowest)
        left = std::max(
            left, host->rate.time_left(content_.bytes - std::min(content_.bytes, bytes_present(*host))));
    const double fraction = fraction_of(totals.bytes_done, totals.bytes);
    const auto hashing = hashed ? std::optional(Preparation{*hashed, hashing_.time_left()}) : std::nullopt;
    if (style_.json) {
        const auto fields_of = [](const std::optional<Preparation>& work) {
            return work ? EventFields{{"percent", 100 * work->fraction}, {"eta", seconds_or_null(work->left)}}
                        : EventFields();
        };
        EventFields slowest = EventFields::array();
        for (const HostStatus* host : totals.slowest)
            slowest.push_back({{"host", host->name},
                               {"state", name_of(host->state)},
                               {"bytes_done", bytes_present(*host)},
                               {"reason", host->activity(now)},
                               {"checking", fields_of(check_of(*host))}});
        return print_event("progress", content_,
                           {{"percent", 100 * fraction},
                            {"hosts", hosts.size()},
                            {"done", totals.done},
                            {"failed", totals.failed},
                            {"downloaded", totals.downloaded},
                            {"rate", rate_.rate()},
                            {"eta", seconds_or_null(left)},
                            {"hashing", fields_of(hashing)},
                            {"elapsed", seconds_at(now)},
                            {"slowest", slowest}});
    }
    // Until data flows, the headline shows the origin's hashing, or else the check of the slowest host.
    std::optional<Preparation> awaited;
    if (totals.downloaded == 0 && (hashing || !totals.slowest.empty()))
        awaited = hashing ? hashing : check_of(*totals.slowest.front());
    const bool counts_connected = awaited && hashing;
    const double shown = awaited ? awaited->fraction : fraction;
    std::string headline = fmt::format("{:3.0f}%  ", 100 * shown);
    if (awaited)
        headline += fmt::format("{}  {}", hashing ? "hashing" : "checking",
                                awaited->left ? format_duration(*awaited->left) + " left  " : "");
    else if (left)
        headline += fmt::format("{}  {} left  ", format_rate(rate_.rate()), format_duration(*left));
    headline += fmt::format("{} of {} {}", counts_connected ? totals.connected : totals.done,
                            count_of(hosts.size(), "host"), counts_connected ? "connected" : "done");
    // The reason is printed later, together with those of similar failures.
    if (totals.failed > 0)
        headline += fmt::format(", {} failed ({})", totals.failed,
                                shortened(names_of(hosts, [](const HostStatus& host) {
                                    return host.state == HostState::kFailed;
                                })));
    if (!lines_.enabled()) {
        if (!totals.slowest.empty())
            headline += fmt::format("; slowest: {}, {}", totals.slowest[0]->name,
                                    describe_host(*totals.slowest[0], now));
        return write_to_stderr(printable(content_.name + ": " + headline) + "\n");
    }
    std::vector<std::string> lines{progress_bar(shown, 16) + " " + headline};
    std::size_t width = 0;
    for (const HostStatus* host : totals.slowest) width = std::max(width, host->name.size());
    for (const HostStatus* host : totals.slowest)
        lines.push_back(fmt::format("  {:{}}  {:3.0f}%  {}", host->name, width,
                                    100 * fraction_of(bytes_present(*host), content_.bytes),
                                    describe_host(*host, now)));
    lines_.draw(lines);
}

void PushReport::host_ready(const HostStatus& host, const Endpoint& address, Clock::time_point now) {
    if (style_.json)
        print_event("host_ready", content_,
                    {{"host", host.name}, {"address", address.to_string()}, {"elapsed", seconds_at(now)}});
}

void PushReport::host_finished(const HostStatus& host, Clock::time_point now) {
    const bool failed = host.state == HostState::kFailed;
    if (!style_.json) {
        if (!failed) return;
        if (failures_.empty()) first_failure_ = now;
        return failures_[common_text(host)].push_back(host);
    }
    EventFields fields = {{"host", host.name}, {"elapsed", seconds_at(now)}};
    if (failed)
        fields.update(EventFields{{"code", host.failure.code}, {"message", host.failure.message}});
    else
        fields.update(EventFields{{"outcome", words_for(host.done.outcome).json},
                                  {"path", host.done.path},
                                  {"downloaded", host.done.downloaded},
                                  {"moved", host.done.changes.moved},
                                  {"deleted", host.done.changes.deleted},
                                  {"attributes_changed", host.done.changes.attributes}});
    if (!host.done.changes.moved_to.empty()) fields["moved_to"] = host.done.changes.moved_to;
    if (!host.done.link_target.empty()) fields["link_target"] = host.done.link_target;
    if (host.tunnelled) fields["tunnelled"] = true;
    if (!host.done.difference.empty()) fields["difference"] = host.done.difference;
    print_event(failed ? "host_failed" : "host_done", content_, fields);
}

void PushReport::warning(const std::string& message) {
    if (style_.json) return print_event("warning", content_, {{"message", message}});
    lines_.clear();
    print_warning(printable(message));
}

void PushReport::flush() {
    lines_.clear();
    for (const auto& [text, hosts] : std::exchange(failures_, {})) {
        std::vector<std::string> names;
        for (const HostStatus& host : hosts) names.push_back(host.name);
        std::ranges::sort(names, {}, [](const std::string& name) { return std::pair(name.size(), name); });
        print_error(
            printable(compress_hosts(names) + ": " + (hosts.size() == 1 ? hosts[0].failure.message : text)));
    }
}

void PushReport::warn_about_isolation(const std::vector<HostStatus>& hosts, std::uint64_t uploaded) {
    std::vector<std::string> names;
    std::set<std::uint16_t> ports;
    std::uint64_t downloaded = 0;
    for (const HostStatus& host : hosts) {
        downloaded += std::max(host.done.downloaded, host.progress.downloaded);
        if (!host.had_time_to_share || host.done.downloaded == 0) continue;
        names.push_back(host.name);
        ports.insert(host.port);
    }
    if (names.size() < 2 || fraction_of(uploaded, downloaded) < 0.95) return;
    warning(
        fmt::format("{} shared almost nothing, so the origin sent the data to each: allow TCP port {} "
                    "between the hosts, or choose an open one with --port",
                    compress_hosts(names), fmt::join(ports, ", ")));
}

void PushReport::print_results(const std::vector<HostStatus>& hosts) const {
    std::map<std::string, std::vector<std::string>> by_result;
    // Even a quiet push says where the host's own files went.
    for (const HostStatus& host : hosts)
        if (host.state == HostState::kDone && (!style_.quiet || !host.done.changes.moved_to.empty()))
            by_result[describe_result(host.done, style_.dry_run)].push_back(host.name);
    for (const auto& [result, names] : by_result) {
        const std::string line = printable(compress_hosts(names) + ": " + result);
        style_.quiet ? print_warning(line) : print_line(line);
    }
}

void PushReport::partial_summary(const std::vector<HostStatus>& hosts) {
    flush();
    if (style_.json || add_up(hosts, 0).done == 0) return;
    print_results(hosts);
    const std::string unfinished = names_of(hosts, [](const HostStatus& host) { return !host.finished(); });
    if (!style_.quiet && !unfinished.empty()) print_line(printable(unfinished + ": not finished"));
}

void PushReport::summary(const std::vector<HostStatus>& hosts, std::uint64_t uploaded,
                         const std::vector<CardUse>& cards, const std::string& origin_zone,
                         Clock::time_point now) {
    flush();
    warn_about_isolation(hosts, uploaded);
    const Totals totals = add_up(hosts, content_.bytes);
    std::set<std::string> zones{origin_zone};
    std::uint64_t crossed = 0;
    for (const HostStatus& host : hosts) {
        zones.insert(host.zone);
        crossed += host.done.from_other_zones;
    }
    zones.erase("");
    if (style_.json)
        return print_event("done", content_,
                           {{"bytes", content_.bytes},
                            {"hosts", hosts.size()},
                            {"done", totals.done},
                            {"failed", totals.failed},
                            {"downloaded", totals.downloaded},
                            {"elapsed", seconds_at(now)},
                            {"uploaded", uploaded},
                            {"zones", zones.size()},
                            {"between_zones", crossed},
                            {"networks", cards},
                            {"hashed_after", seconds_at(hashed_.value_or(now))},
                            {"dry_run", style_.dry_run}});
    if (!style_.quiet && uploaded > 0 && hosts.size() > 1)
        print_line(fmt::format("the origin sent {:.2f} copies ({})",
                               static_cast<double>(uploaded) / static_cast<double>(content_.bytes),
                               format_size(uploaded)));
    if (!style_.quiet && uploaded > 0 && hosts.size() > 1 && zones.size() > 1)
        print_line(fmt::format("{:.2f} copies crossed between {} zones ({})",
                               static_cast<double>(crossed) / static_cast<double>(content_.bytes),
                               zones.size(), format_size(crossed)));
    if (!style_.quiet && !cards.empty()) print_line("the origin used " + describe(cards));
    const std::string tunnelled = names_of(hosts, [](const HostStatus& host) { return host.tunnelled; });
    if (!style_.quiet && !tunnelled.empty())
        print_line(printable("the origin had no direct connection to " + tunnelled + ", and used a tunnel"));
    print_results(hosts);
    if (style_.quiet || totals.done == 0) return;
    const std::string size = fmt::format("{}: {}", printable(content_.name), format_size(content_.bytes));
    if (style_.dry_run) return print_line(size + "; this was a dry run, and nothing was changed");
    const std::string all = count_of(hosts.size(), "host");
    print_line(
        fmt::format("{} verified on {} in {}, {} transferred", size,
                    totals.failed == 0 ? all : fmt::format("{} of {}", totals.done, all),
                    format_duration(std::chrono::duration_cast<std::chrono::milliseconds>(now - started_)),
                    format_size(totals.downloaded)));
}

}  // namespace shoal::client::push
