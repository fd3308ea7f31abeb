#include "client/channels/tracker_api/channel_trackers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "client/channels/tracker_api/tracker_json.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/posix/machine_name.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {

namespace {

std::optional<channel::Change> change_in(const nlohmann::json& status, const channel::Root& root) {
    const nlohmann::json change = status.value("change", nlohmann::json());
    if (!change.is_object()) return std::nullopt;
    return channel::read_change(decode_base64(change.value("signed", "")).value_or(""), root);
}

}  // namespace

std::string announced_hash(const channel::Release& release) {
    constexpr std::size_t kDigits = 40;  // a v2 hash is truncated in announces (BEP 52)
    return release.info_hash_v1 ? hex(channel::view(*release.info_hash_v1))
                                : hex(channel::view(release.info_hash_v2.value())).substr(0, kDigits);
}

std::optional<channel::ExpiryNotice> expiry_of(const nlohmann::json& status, std::int64_t now) {
    return read_tracker_json("the tracker", [&] {
        const auto seconds = [](const nlohmann::json& from, const char* name) {
            return from.is_object() ? std::max<std::int64_t>(0, from.value(name, std::int64_t{0})) : 0;
        };
        return channel::expiry_notice(seconds(status, "root_expires"),
                                      seconds(status.value("release", nlohmann::json()), "expires"),
                                      seconds(status, "head_lifetime"), now);
    });
}

ChannelTrackers::ChannelTrackers(const channel::Root& root, const FleetAccess& fleet,
                                 const std::string& token, std::function<void(const std::string&)> warn)
    : root_(root), announce_urls_(fleet.channel_trackers(root.trackers)), warn_(std::move(warn)) {
    for (const std::string& url : announce_urls_) trackers_.emplace_back(url, fleet, root, token);
}

void ChannelTrackers::each(const std::function<void(const ChannelTracker&)>& ask) const {
    std::vector<Error> away;
    for (const ChannelTracker& tracker : trackers_) {
        try {
            ask(tracker);
        } catch (const NotAtTracker& failure) {
            if (std::ranges::count(root_.trackers, tracker.url(), channels_url) > 0) throw;
            away.push_back(failure);
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer) throw;
            away.push_back(failure);
        }
    }
    if (away.size() == trackers_.size()) throw Error(away.front());
    for (const Error& failure : away) warn_(failure.what());
}

std::optional<channel::Publication> ChannelTrackers::current() const {
    std::optional<channel::Publication> current;
    each([&](const ChannelTracker& tracker) {
        std::optional<channel::Publication>& last = *last_;
        if (!last || !tracker.has_head(root_.name, channel::write_head(last->head))) {
            const std::string bytes = tracker.publication(root_.name);
            if (bytes.empty()) return;
            last = channel::read_publication(bytes, root_, kMaxManifestOfRelease, tracker.url());
        }
        if (!current || last->head.head.sequence > current->head.head.sequence) current = last;
    });
    return current;
}

std::vector<std::string> ChannelTrackers::earlier_roots() const {
    std::vector<std::string> most;
    each([&](const ChannelTracker& tracker) {
        std::vector<std::string> roots;
        for (std::int64_t version = root_.version - 1;
             version > 0 && roots.size() < channel::kMostEarlierRoots; --version) {
            std::string root = tracker.root(root_.name, version);
            if (root.empty()) break;
            roots.push_back(std::move(root));
        }
        if (roots.size() > most.size()) most = std::move(roots);
    });
    std::reverse(most.begin(), most.end());
    return most;
}

std::string ChannelTrackers::ask(const std::string& what) const {
    std::string found;
    each([&](const ChannelTracker& tracker) {
        if (found.empty()) found = tracker.ask(root_.name, what);
    });
    return found;
}

ChannelTrackers::History ChannelTrackers::history() const {
    History history;
    std::int64_t last_sequence = -1;
    std::set<std::pair<std::int64_t, channel::Sha256>> all;
    const auto take = [&](const nlohmann::json& status) {
        const std::int64_t sequence = status.value("sequence", std::int64_t{0});
        history.sequence = std::max(history.sequence, sequence);
        history.used.add(status.value("highest_release", std::int64_t{0}),
                         status.value("highest_sequence", sequence));
        history.awaits_reports |= status.value("awaits_reports", false);
        const auto change = change_in(status, root_);
        if (change && (!history.change || change->is_later_than(*history.change))) history.change = change;
        std::optional<channel::ReleaseName> last;
        for (const auto& one : status.at("releases")) {
            channel::ReleaseName name{one.value("number", std::int64_t{0})};
            if (!read_hex(one.value("digest", std::string()), name.digest)) continue;
            all.emplace(name.number, name.digest);
            history.torrents.insert(one.at("info_hash").get<std::string>());
            if (one.value("published_at", std::int64_t{0}) != 0) last = name;  // 0: it waits for a rollout
        }
        if (last && sequence > last_sequence) {
            last_sequence = sequence;
            history.last = last;
        }
    };
    each([&](const ChannelTracker& tracker) {
        const std::string status = tracker.ask(root_.name, "status");
        read_tracker_json(tracker.url(), [&] { take(parse_json(status)); });
    });
    for (const auto& [number, digest] : all) history.releases.push_back({number, digest});
    return history;
}

bool ChannelTrackers::has_no_seed(const channel::Release& release) const {
    const std::string hash = announced_hash(release);
    return std::all_of(trackers_.begin(), trackers_.end(), [&](const ChannelTracker& tracker) {
        try {
            return tracker.seeds(hash) == 0;
        } catch (const Error&) {
            return false;
        }
    });
}

channel::Package ChannelTrackers::package(const channel::ReleaseName& name) const {
    std::optional<channel::Package> found;
    std::optional<Error> refused;
    each([&](const ChannelTracker& tracker) {
        if (found) return;
        try {
            const std::string bytes = tracker.package(root_.name, hex(channel::view(name.digest)));
            channel::Package one = channel::read_package(bytes, root_, kMaxManifestOfRelease, tracker.url());
            if (one.release.name() != name)
                throw Error(ExitCode::kRefused, tracker.url(),
                            fmt::format("sent a release other than {}", name.number), "ask another tracker");
            found = std::move(one);
        } catch (const Error& failure) {
            if (failure.code() == ExitCode::kNoPeer) throw;
            refused = failure;
        }
    });
    if (!found) throw Error(*refused);
    return std::move(*found);
}

std::string ChannelTrackers::forget(const std::string& host) const {
    std::string removed;
    each([&](const ChannelTracker& tracker) {
        // Trackers that share their state may have removed it already.
        if (auto one = tracker.forget(root_.name, host)) removed = std::move(*one);
    });
    if (removed.empty())
        throw Error(ExitCode::kUsage, host, fmt::format("no host of {} has this name or id", root_.name),
                    "'shoal channel hosts' lists them");
    return removed;
}

nlohmann::json ChannelTrackers::all_channels() const {
    nlohmann::json by_name = nlohmann::json::object();
    each([&](const ChannelTracker& tracker) {
        read_tracker_json(tracker.url(), [&] {
            const nlohmann::json answer = parse_json(tracker.list());
            for (const nlohmann::json& one : answer.at("channels"))
                by_name.emplace(one.at("name").get<std::string>(), one);
        });
    });
    // A newer libstdc++ would subtract the iterators of a range, which throws for those of a JSON object.
    nlohmann::json all = nlohmann::json::array();
    for (nlohmann::json& one : by_name) all.push_back(std::move(one));
    return all;
}

std::size_t ChannelTrackers::remove() const {
    for (const ChannelTracker& tracker : trackers_) {
        if (tracker.root(root_.name).empty()) continue;
        read_tracker_json(tracker.url(), [&] {
            const nlohmann::json watcher =
                parse_json(tracker.ask(root_.name, "status")).value("watcher", nlohmann::json());
            if (watcher.is_null() || watcher.at("state") == "stopped" || watcher.at("state") == "silent")
                return;
            throw Error(ExitCode::kRefused, root_.name,
                        fmt::format("'publish --watch' is running on {}",
                                    printable(watcher.at("name").get<std::string>())),
                        "stop it first, or it will register the channel again");
        });
    }
    std::size_t removed = 0;
    for (const ChannelTracker& tracker : trackers_)
        if (tracker.remove(root_.name)) ++removed;
    return removed;
}

bool ChannelTrackers::report_watcher(const std::string& directory, std::string_view problem,
                                     bool stopped) const {
    channel::WatcherReport report;
    report.name = printable(machine_name());
    report.problem = printable(problem);
    report.source = sha256_hex(machine_name() + ":" + directory);
    report.stopped = stopped;
    report.interval = kWatcherInterval.count();
    const std::string body = channel::write_report(report);
    bool accepted = false;
    for (const ChannelTracker& tracker : trackers_) {
        try {
            tracker.send_heartbeat(root_.name, body);
            accepted = true;
        } catch (const OtherWatcher&) {
            throw;
        } catch (const std::exception& failure) {
            warn_(failure.what());
        }
    }
    return accepted;
}

void ChannelTrackers::publish(const channel::Publication& publication, std::string_view change) const {
    const std::string bytes = channel::write_publication(publication);
    each([&](const ChannelTracker& tracker) { tracker.send_publication(root_.name, bytes, change); });
    *last_ = publication;
}

void ChannelTrackers::require_size_accepted(std::uint64_t bytes) const {
    for (const ChannelTracker& tracker : trackers_) {
        try {
            tracker.require_size_accepted(root_.name, bytes);
        } catch (const Error& failure) {
            if (failure.code() != ExitCode::kNoPeer) throw;
        }
    }
}

void ChannelTrackers::offer(const channel::SignedRelease& release, std::string_view manifest) const {
    const std::string bytes = channel::write_package(release, manifest);
    each([&](const ChannelTracker& tracker) { tracker.send_package(root_.name, bytes); });
}

void ChannelTrackers::record(std::string_view change) const {
    each([&](const ChannelTracker& tracker) { tracker.send_change(root_.name, change); });
}

std::optional<channel::RolloutRecord> ChannelTrackers::conclude(const channel::RolloutJob& job) const {
    std::optional<channel::RolloutRecord> record;
    each([&](const ChannelTracker& tracker) {
        const auto answer = tracker.conclude(root_.name, channel::write_rollout_job(job));
        if (answer && !record) record = channel::read_rollout(channel::parse_report(*answer));
    });
    return record;
}

void ChannelTrackers::point(const channel::SignedHead& head, std::string_view change) const {
    const std::string digest = hex(channel::view(head.head.digest));
    const ChannelTracker* keeper = nullptr;
    std::vector<const ChannelTracker*> without;
    each([&](const ChannelTracker& tracker) {
        // The digest stands in the list of releases, or nowhere.
        if (tracker.ask(root_.name, "status").find("\"digest\":\"" + digest) == std::string::npos)
            return without.push_back(&tracker);
        keeper = &tracker;
        tracker.send_head(root_.name, channel::write_head(head), change);
    });
    if (without.empty()) return;
    if (keeper == nullptr)
        throw Error(ExitCode::kRefused, fmt::format("release {}", head.head.release), "no tracker keeps it",
                    "publish its content again");
    channel::Package package = channel::read_package(keeper->package(root_.name, digest), root_,
                                                     kMaxManifestOfRelease, keeper->url());
    const std::string whole =
        channel::write_publication({head, std::move(package.release), std::move(package.manifest)});
    for (const ChannelTracker* const tracker : without) tracker->send_publication(root_.name, whole, change);
}

}  // namespace shoal::client
