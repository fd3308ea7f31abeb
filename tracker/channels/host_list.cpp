#include "tracker/channels/host_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "common/text/hex.hpp"
#include "common/text/text.hpp"

namespace shoal::tracker {
namespace {

bool has_release(const HostRecord& host) {
    return host.state == "fetched" || host.state == "switched" || host.state == "healthy";
}

/// A follower that reports no digest is taken to mean the release with that number.
bool is_about(const HostRecord& host, const channel::ReleaseName& release) {
    return host.newest == release.number &&
           (host.digest.empty() || from_hex<kReleaseDigestBytes>(host.digest) == release.digest);
}

std::string_view state_of(const HostRecord& host, const ChannelView& channel, std::int64_t now) {
    if (is_silent(host, now)) return "silent";
    const bool is_pinned = host.labels.ends_with(kPinnedLabel);
    if (is_pinned && host.state == "healthy") return "pinned";
    if (!is_pinned && channel.package && has_release(host) &&
        !is_about(host, {channel.release.number, channel.digest}))
        return "behind";
    const auto* const known = std::find(kHostStates.begin(), kHostStates.end(), host.state);
    return known == kHostStates.end() ? "waiting" : *known;
}

bool waits_for_its_wave(const HostRecord& host, const ChannelView& view) {
    if (!view.wave || host.current != (view.wave->others ? view.wave->others->number : 0)) return false;
    std::vector<std::string> labels;
    for (std::string_view rest = host.labels; !rest.empty();) labels.emplace_back(take_until(rest, ','));
    return !channel::is_in(*view.wave, view.name, host.host, labels);
}

/// A download needs attention only if it has stalled, or has less than half of what the median host has.
void find_stragglers(std::vector<ListedHost>& hosts, std::int64_t now) {
    constexpr std::int64_t kGraceSeconds = 10;  // progress is reported every few seconds
    std::vector<std::int64_t> progress;
    for (const ListedHost& host : hosts)
        if (host.permille && host.state != "silent") progress.push_back(*host.permille);
    std::ranges::sort(progress);
    for (ListedHost& host : hosts) {
        if (host.state != "fetching" || !host.permille) continue;
        const bool lags = host.rate == 0 || 2 * *host.permille < progress[progress.size() / 2];
        host.attention = lags && (now - host.since >= kGraceSeconds || (host.rate == 0 && !host.why.empty()));
    }
}

}  // namespace

ListedHost assess_host(HostRecord report, const ChannelView& channel, std::int64_t now) {
    ListedHost host;
    host.state = state_of(report, channel, now);
    host.why = report.why;
    host.since = report.since;
    if (host.state == "silent") {
        host.why = "stopped reporting; last state: " + report.state;
        if (!report.why.empty()) host.why += fmt::format(" ({})", report.why);
        host.since = report.seen_at;
    } else if (host.state == "behind" && host.why.empty()) {
        host.why =
            report.sequence < channel.sequence
                ? fmt::format("has not reported on release {} yet", channel.release.number)
                : fmt::format("has another head than this tracker, for its own release {}: publish again",
                              report.newest);
    }
    if (report.state == "fetching" && report.interval != 0) {
        host.permille = report.permille;
        if (host.state == "fetching") host.rate = report.rate;
    } else if (has_release(report) && host.state == report.state) {
        host.permille = kWholeRelease;
    }
    const bool settled = host.state == "healthy" || host.state == "pinned" ||
                         (host.state == "waiting" && !channel.package) ||
                         (host.state == "fetched" && waits_for_its_wave(report, channel));
    host.attention = !settled || !host.why.empty();
    host.report = std::move(report);
    return host;
}

std::vector<ListedHost> list_hosts(const HostTable& hosts, const ChannelView& channel, std::int64_t now) {
    std::vector<ListedHost> all;
    for (HostRecord& report : hosts.of(channel.name))
        all.push_back(assess_host(std::move(report), channel, now));
    find_stragglers(all, now);
    return all;
}

std::vector<ListedHost> needing_attention(std::vector<ListedHost> hosts) {
    std::erase_if(hosts, [](const ListedHost& host) { return !host.attention; });
    const auto urgency = [](const ListedHost& host) {
        return std::tuple(std::find(kHostStates.begin(), kHostStates.end(), host.state),
                          host.state == "fetching" ? host.permille.value_or(0) : 0);
    };
    std::stable_sort(hosts.begin(), hosts.end(),
                     [&](const ListedHost& a, const ListedHost& b) { return urgency(a) < urgency(b); });
    return hosts;
}

std::vector<HostRelease> host_releases(const Channels& channels, std::int64_t now) {
    std::vector<HostRelease> releases;
    for (const ChannelView& channel : channels.table.all())
        channels.hosts.visit(channel.name, [&](const HostRecord& host) {
            if (!is_silent(host, now)) releases.push_back({channel.name, host.host, host.name, host.current});
        });
    return releases;
}

std::vector<HostCount> count_hosts(const Channels& channels, std::int64_t now) {
    std::vector<HostCount> counts;
    for (const ChannelView& channel : channels.table.all()) {
        std::map<std::pair<std::string_view, std::int64_t>, std::size_t> counted;
        channels.hosts.visit(channel.name, [&](const HostRecord& host) {
            ++counted[{state_of(host, channel, now), host.newest}];
        });
        for (const auto& [key, hosts] : counted)
            counts.push_back({channel.name, std::string(key.first), key.second, hosts});
    }
    return counts;
}

}  // namespace shoal::tracker
