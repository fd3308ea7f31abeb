#include "tracker/channels/attention.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "channel/expiry.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::tracker {
namespace {

/// Seconds for which a host may lag. It hears of a head at once, and reports its progress every few seconds.
constexpr std::int64_t kGrace = 10;

auto urgency_of(std::string_view state) {
    return std::ranges::find(kHostStates, state);
}

std::string_view release_state_of(const FollowerReport& report, const ChannelView& view,
                                  std::string_view digest, std::int64_t now) {
    if (report.is_silent(now)) return "silent";
    if (report.pinned && report.state == "healthy") return "pinned";
    if (!report.pinned && view.package && report.has_release() &&
        !report.is_about(view.release.number, digest))
        return "behind";
    const auto* const known = urgency_of(report.state);
    return known == kHostStates.end() ? "waiting" : *known;
}

bool waits_for_its_wave(const FollowerReport& report, const ChannelView& view) {
    return view.wave && report.current == (view.wave->others ? view.wave->others->number : 0) &&
           !channel::is_in(*view.wave, view.name, report.host, report.labels);
}

/// Fills in all but `attention`.
ListedHost describe_follower(FollowerReport report, const Channels& channels, const ChannelView& view,
                             std::string_view digest, std::int64_t now) {
    ListedHost host;
    host.state = host.release_state = release_state_of(report, view, digest, now);
    host.why = report.why.empty() && report.state == "fetching" ? report.bottleneck : report.why;
    host.since = report.since;
    host.stale = report.is_stale(now);
    host.staged = host.state == "fetched" && waits_for_its_wave(report, view);
    if (report.state == "fetching") {
        host.percent = report.percent;
        if (!host.stale) host.rate = report.bytes_per_second;
    } else if (report.has_release() && host.state == report.state) {
        host.percent = 100;
    }
    const HostReport machine = channels.hosts.find({}, report.host).value_or(HostReport{});
    host.zone = machine.zone;
    if (host.state == "silent") {
        host.why = fmt::format("stopped reporting; last state: {}{}", report.state,
                               host.why.empty() ? "" : " (" + host.why + ")");
        host.since = report.seen_at;
    } else if (machine.affects_channels && !machine.is_silent(now)) {
        host.state = "failed";
        host.why = report.why.empty() ? machine.problem : report.why;
    } else if (host.state == "behind" && host.why.empty()) {
        host.why =
            report.sequence < view.sequence
                ? fmt::format("has not reported on release {} yet", view.release.number)
                : fmt::format("has another head than this tracker, for its own release {}: publish again",
                              report.newest);
    }
    host.report = std::move(report);
    return host;
}

/// What a host is compared with.
struct Expectation {
    const ChannelView& view;
    std::int64_t head_at;   ///< when the head arrived
    double median_percent;  ///< of the channel's hosts
    std::int64_t now;
};

bool needs_attention(const ListedHost& host, const Expectation& expected) {
    const FollowerReport& report = host.report;
    if (host.state == "failed" || host.state == "silent") return true;
    // --health may fail during a warm-up. The host reports a failure when its time is up.
    if (host.state == "switched") return false;
    const bool has_problem = !report.why.empty();
    if (host.state == "behind")
        return has_problem || report.sequence >= expected.view.sequence ||
               expected.now - expected.head_at >= kGrace;
    if (host.state == "waiting")
        return has_problem ||
               (expected.view.package && expected.now - std::max(expected.head_at, host.since) >= kGrace);
    if (host.state != "fetching") return has_problem;
    if (expected.now - host.since < kGrace) return has_problem && host.rate == 0;
    const bool lags = host.rate == 0 || (host.percent && 2 * *host.percent < expected.median_percent);
    return has_problem || (lags && report.cause != "rationed");
}

double median_percent(const std::vector<ListedHost>& hosts) {
    std::vector<double> percents;
    for (const ListedHost& host : hosts)
        if (host.percent && host.state != "silent") percents.push_back(*host.percent);
    std::ranges::sort(percents);
    return percents.empty() ? 0 : percents[percents.size() / 2];
}

std::string name_hosts(const std::vector<const ListedHost*>& hosts) {
    constexpr std::size_t kNamed = 3;
    std::string text =
        count_of(hosts.size(), "host") + (hosts.size() == 1 ? " needs" : " need") + " attention";
    for (std::size_t i = 0; i < std::min(hosts.size(), kNamed); ++i)
        text +=
            fmt::format("{} {} ({})", i == 0 ? ":" : ",", printable(hosts[i]->report.name), hosts[i]->state);
    return hosts.size() > kNamed ? text + fmt::format(" and {} more", hosts.size() - kNamed) : text;
}

std::vector<Problem> problems_of(const AssessedChannel& assessed, const ChannelView& view, std::int64_t now) {
    using State = channel::Change::State;
    std::vector<Problem> problems;
    if (const auto hosts = assessed.needing_attention(); !hosts.empty())
        problems.push_back({"hosts", name_hosts(hosts)});
    if (view.change && (view.change->state == State::kFailed || view.change->state == State::kUndone))
        problems.push_back(
            {"change",
             fmt::format("release {} {}: publish a corrected release", view.change->desired.number,
                         view.change->state == State::kUndone ? "failed and was undone" : "failed")});
    const auto& watcher = assessed.watcher;
    if (watcher && watcher->state(now) == "silent")
        problems.push_back({"watcher", fmt::format("the watcher on {} stopped reporting: start it again",
                                                   printable(watcher->name))});
    if (watcher && watcher->state(now) == "failing")
        problems.push_back({"watcher", printable(fmt::format("the watcher on {} is failing: {}",
                                                             watcher->name, watcher->problem))});
    if (const auto notice =
            channel::expiry_notice(view.root_expires, view.head_expires, view.head_lifetime, now))
        problems.push_back(
            {notice->document, fmt::format("{}: run 'shoal channel renew {}'", notice->text, view.name)});
    const auto has_a_release = [](const ListedHost& host) { return host.report.current != 0; };
    if (!view.package && std::ranges::any_of(assessed.hosts, has_a_release))
        problems.push_back({"release", "hosts keep their release, but new hosts get none: publish again"});
    return problems;
}

std::string_view verdict_of(const AssessedChannel& assessed, const ChannelView& view) {
    if (!assessed.problems.empty()) return "problem";
    if (!view.package) return "empty";
    const auto is_busy = [](const ListedHost& host) { return !host.is_healthy() && host.state != "pinned"; };
    if (std::ranges::any_of(assessed.hosts, is_busy)) return "rolling out";
    if (!view.wave) return "healthy";
    return channel::is_for_nobody(*view.wave) ? "staged" : "rolling out";
}

void assess_machine(ListedMachine& machine, std::int64_t now) {
    const auto is_quiet = [](const Assessment& one) { return one.state == "silent"; };
    if (machine.report.is_silent(now) && std::ranges::all_of(machine.channels, is_quiet)) {
        machine.state = "silent";
        machine.problem = "stopped reporting";
        return;
    }
    const std::string& own = machine.report.problem;
    machine.problem = own;
    if (!own.empty()) machine.state = "failed";
    for (const ListedMachine::Channel& one : machine.channels) {
        if (!one.is_healthy() && urgency_of(one.state) < urgency_of(machine.state)) machine.state = one.state;
        if (one.state == "fetching" && one.percent)
            machine.percent = std::min(machine.percent.value_or(*one.percent), *one.percent);
        if (!one.attention || (!own.empty() && one.why == own)) continue;
        if (!machine.problem.empty()) machine.problem += "; ";
        machine.problem += one.name + ": " + (one.why.empty() ? std::string(one.state) : one.why);
    }
}

void add_follower(ListedMachine& machine, const ListedHost& host) {
    HostReport& report = machine.report;
    if (report.host.empty()) static_cast<channel::ReportBase&>(report) = host.report;
    report.seen_at = std::max(report.seen_at, host.report.seen_at);
    machine.channels.push_back({static_cast<const Assessment&>(host), host.report.channel,
                                host.report.current, host.report.newest, host.report.labels});
}

}  // namespace

std::vector<const ListedHost*> AssessedChannel::needing_attention() const {
    std::vector<const ListedHost*> found;
    for (const ListedHost& host : hosts)
        if (host.attention) found.push_back(&host);
    std::ranges::stable_sort(found, {}, [](const ListedHost* host) {
        return std::tuple(urgency_of(host->state), host->state == "fetching" ? host->percent.value_or(0) : 0);
    });
    return found;
}

AssessedChannel assess_channel(const Channels& channels, const ChannelView& view, std::int64_t now) {
    AssessedChannel assessed;
    const std::string digest = hex(channel::view(view.digest));
    for (FollowerReport& report : channels.followers.of(view.name))
        assessed.hosts.push_back(describe_follower(std::move(report), channels, view, digest, now));
    const Expectation expected{view, channels.rollouts.head_at(view.name), median_percent(assessed.hosts),
                               now};
    for (ListedHost& host : assessed.hosts) host.attention = needs_attention(host, expected);
    assessed.watcher = channels.watchers.find(view.name);
    assessed.problems = problems_of(assessed, view, now);
    assessed.verdict = verdict_of(assessed, view);
    return assessed;
}

std::vector<ListedMachine> assess_fleet(
    const Channels& channels, std::int64_t now,
    const std::function<void(const ChannelView&, const AssessedChannel&)>& on_channel) {
    std::map<std::string, ListedMachine> by_id;
    channels.hosts.visit({}, [&](const HostReport& report) { by_id[report.host].report = report; });
    for (const ChannelView& view : channels.table.all()) {
        const AssessedChannel assessed = assess_channel(channels, view, now);
        for (const ListedHost& host : assessed.hosts) add_follower(by_id[host.report.host], host);
        if (on_channel) on_channel(view, assessed);
    }
    std::map<std::string, std::int64_t> last_seen;  // by name
    for (const auto& [id, one] : by_id)
        last_seen[one.report.name] = std::max(last_seen[one.report.name], one.report.seen_at);

    std::vector<ListedMachine> machines;
    for (auto& [id, machine] : by_id) {
        assess_machine(machine, now);
        const bool was_reinstalled = machine.state == "silent" && machine.channels.empty() &&
                                     machine.report.seen_at < last_seen[machine.report.name];
        if (!was_reinstalled) machines.push_back(std::move(machine));
    }
    // gpu9 precedes gpu10.
    std::ranges::stable_sort(machines, {}, [](const ListedMachine& one) {
        const std::string_view name = one.report.name;
        return std::tuple(name.substr(0, name.find_last_not_of("0123456789") + 1), name.size(), name);
    });
    return machines;
}

}  // namespace shoal::tracker
