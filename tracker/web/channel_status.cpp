#include "tracker/web/channel_status.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "channel/ed25519.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"
#include "tracker/web/channel_history.hpp"

namespace shoal::tracker {
namespace {

nlohmann::ordered_json summary(const ChannelView& view) {
    nlohmann::ordered_json out{
        {"name", view.name}, {"root_version", view.root_version}, {"root_expires", view.root_expires}};
    out["sequence"] = view.sequence;
    out["highest_release"] = view.used.release;
    out["highest_sequence"] = view.used.sequence;
    out["head_lifetime"] = view.head_lifetime;
    if (!view.package) {
        out["release"] = nullptr;
        return out;
    }
    const auto digits = [](const auto& hash) {
        return hash ? nlohmann::ordered_json(hex(channel::view(*hash))) : nlohmann::ordered_json();
    };
    out["release"] = {{"number", view.release.number},
                      {"size", view.release.size},
                      {"note", view.release.note},
                      {"info_hash", digits(view.release.info_hash_v1)},
                      {"info_hash_v2", digits(view.release.info_hash_v2)},
                      {"expires", view.head_expires}};
    return out;
}

/// What followers keep, the one that was named last at the end.
nlohmann::ordered_json releases_json(const ChannelView& view, const std::vector<ListedHost>& hosts) {
    nlohmann::ordered_json out = nlohmann::json::array();
    for (const KeptRelease& release : view.releases) {
        const auto users = std::count_if(hosts.begin(), hosts.end(), [&](const ListedHost& host) {
            return host.report.current == release.name.number;
        });
        out.push_back({{"number", release.name.number},
                       {"digest", hex(channel::view(release.name.digest))},
                       {"name", release.content_name},
                       {"info_hash", release.info_hashes.at(0).hex()},
                       {"size", release.size},
                       {"note", release.note},
                       {"published_at", release.published_at},
                       {"hosts", users}});
    }
    return out;
}

nlohmann::ordered_json change_json(const ChannelView& view) {
    if (!view.change) return nullptr;
    const RecordedChange& change = *view.change;
    const auto stable = change.state == channel::Change::State::kFinished ? change.desired : change.previous;
    return {{"action", name_of(change.action)},
            {"state", name_of(change.state)},
            {"desired", change.desired.number},
            {"stable", stable ? nlohmann::ordered_json(stable->number) : nlohmann::ordered_json()},
            {"user", printable(change.user)},
            {"reason", printable(change.reason)},
            {"text", describe_change(view)},
            {"signed", encode_base64(change.bytes)}};
}

/// The mean progress of the hosts, and the time that the slowest one needs at its present rate.
nlohmann::ordered_json download_json(const ChannelView& view, const std::vector<ListedHost>& hosts) {
    if (!view.package || std::ranges::count(hosts, "fetching", &ListedHost::state) == 0) return nullptr;
    double done = 0;
    double seconds = 0;
    for (const ListedHost& host : hosts) {
        const double part = host.state == "silent" ? 0 : host.percent.value_or(0) / 100;
        done += part;
        if (host.rate > 0)
            seconds = std::max(seconds, (1 - part) * static_cast<double>(view.release.size) /
                                            static_cast<double>(*host.rate));
    }
    return {{"percent", std::floor(1000 * done / static_cast<double>(hosts.size())) / 10},
            {"seconds_left",
             seconds > 0 ? nlohmann::ordered_json(std::ceil(seconds)) : nlohmann::ordered_json()}};
}

nlohmann::ordered_json wave_json(const channel::Wave& wave) {
    nlohmann::ordered_json others;
    if (wave.others)
        others = {{"number", wave.others->number}, {"digest", hex(channel::view(wave.others->digest))}};
    return {{"share", static_cast<double>(wave.share) / channel::kBuckets},
            {"labels", wave.labels},
            {"others", std::move(others)}};
}

/// {"healthy": 9, ...}, without the states that no host is in.
nlohmann::ordered_json states_json(const std::vector<ListedHost>& hosts) {
    nlohmann::ordered_json out = nlohmann::json::object();
    for (const std::string_view state : kHostStates)
        if (const auto count = std::ranges::count(hosts, state, &ListedHost::state); count > 0)
            out[std::string(state)] = count;
    return out;
}

nlohmann::ordered_json watcher_json(const std::optional<WatcherReport>& watcher, std::int64_t now) {
    if (!watcher) return nullptr;
    return {{"name", watcher->name},
            {"state", watcher->state(now)},
            {"problem", watcher->problem},
            {"seen_at", watcher->seen_at}};
}

}  // namespace

nlohmann::ordered_json channel_status(const ChannelView& view, const AssessedChannel& assessed,
                                      std::int64_t now) {
    const std::vector<ListedHost>& hosts = assessed.hosts;
    nlohmann::ordered_json out = summary(view);
    out["wave"] = view.wave ? wave_json(*view.wave) : nlohmann::ordered_json();
    out["change"] = change_json(view);
    out["releases"] = releases_json(view, hosts);
    out["hosts"] = states_json(hosts);
    out["download"] = download_json(view, hosts);
    out["watcher"] = watcher_json(assessed.watcher, now);
    out["verdict"] = assessed.verdict;
    out["problems"] = nlohmann::json::array();
    for (const Problem& problem : assessed.problems)
        out["problems"].push_back({{"kind", problem.kind}, {"text", problem.text}});
    out["summary"] = {{"total", hosts.size()},
                      {"healthy", std::ranges::count_if(hosts, &ListedHost::is_healthy)},
                      {"staged", std::ranges::count_if(hosts, &ListedHost::staged)},
                      {"attention", std::ranges::count_if(hosts, &ListedHost::attention)}};
    return out;
}

}  // namespace shoal::tracker
