#include "client/channels/publish/local_daemon.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "client/remote/add_request.hpp"
#include "client/remote/torrent_calls.hpp"
#include "client/send/content_snapshot.hpp"
#include "common/base/error.hpp"
#include "common/base/time_of_day.hpp"
#include "common/text/base64.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

constexpr int kSeeding = 6;
constexpr int kDownloading = 4;
constexpr int kLocalError = 3;

/// Returns why a daemon with this session must not get the command's content, or null.
const char* fleet_mismatch(const json& session, const std::vector<std::string>& ours) {
    const auto theirs = session.value("shoal-fleet", std::vector<std::string>());
    if (ours.empty())
        return theirs.empty() ? nullptr : "it belongs to a fleet, and this command has no fleet file";
    return std::ranges::find_first_of(ours, theirs) != ours.end() ? nullptr
                                                                  : "it does not belong to this fleet";
}

}  // namespace

bool LocalDaemon::Place::is_snapshot_of(const std::string& channel) const {
    return ContentSnapshot::is_folder(folder) && std::ranges::count(labels, channel) > 0;
}

remote::RpcAddress LocalDaemon::address_of(const remote::RpcTargets& targets, const Warn& warn) {
    const std::vector<remote::RpcAddress> named = remote::daemons_of(targets);
    if (named.size() == 1 && is_on_this_host(named.front())) return named.front();
    // SHOAL_RPC may name other hosts for other commands, but only a local daemon can read the content.
    remote::RpcTargets local = targets;
    local.addresses.clear();
    warn("--rpc does not name one loopback address or Unix socket: using " + remote::RpcAddress().name);
    return remote::daemons_of(local).front();
}

std::optional<LocalDaemon> LocalDaemon::find(const remote::RpcAddress& address, const FleetAccess& fleet,
                                             const Warn& warn) {
    try {
        auto client = std::make_shared<remote::RpcClient>(address);
        const json session =
            client->call("session-get", {{"fields", {"version", "shoal-fleet", "network-options"}}});
        if (const char* const why = fleet_mismatch(session, fleet.fingerprints()))
            throw Error(ExitCode::kUsage, address.name, why);
        return LocalDaemon(std::move(client), session.value("network-options", NetworkOptions()));
    } catch (const Error& failure) {
        if (failure.code() == ExitCode::kUsage || address.name != remote::RpcAddress().name)
            warn(std::string("the local daemon is not used: ") + failure.what());
        return std::nullopt;
    }
}

bool LocalDaemon::may_serve(const SeedingOptions& seeding, const Warn& warn) const {
    NetworkOptions asked = network_options(seeding.profile);
    if (seeding.profile.network == SessionProfile().network) asked.erase("profile");
    if (!seeding.peers.empty()) asked["peer"] = seeding.peers;
    std::vector<std::string> ignored;
    for (const auto& [name, values] : asked) {
        if (options_.contains(name) && std::ranges::is_permutation(options_.at(name), values)) continue;
        if (name == "peers-from" ||
            (name == "encryption" && seeding.profile.encryption == Encryption::kRequired)) {
            warn(
                fmt::format("the local daemon does not have the same --{}: seeding from this process", name));
            return false;
        }
        ignored.push_back("--" + name);
    }
    if (!ignored.empty())
        warn(
            fmt::format("the local daemon serves the release, and ignores {}: change its configuration, or "
                        "add --no-daemon",
                        fmt::join(ignored, ", ")));
    return true;
}

void LocalDaemon::limit_upload(std::uint64_t rate) {
    const std::vector<std::string> torrents{std::to_string(torrent_)};
    remote::apply_change(*client_, torrents, remote::limit_change(torrents, {std::nullopt, rate}));
}

std::filesystem::path LocalDaemon::serve(const std::string& manifest, const std::filesystem::path& content,
                                         const std::filesystem::path& source, const std::string& label) {
    const std::string hash = manifest::parse_manifest(manifest, content.string()).info_hash();
    std::filesystem::path before;
    std::vector<std::int64_t> old;
    for (const Place& place : places()) {
        const bool in_source = place.folder == source.parent_path() && place.name == source.filename();
        if (place.hash == hash)
            before = place.folder;
        else if (in_source && std::ranges::contains(place.labels, label))
            old.push_back(place.torrent);
    }
    const json request{{"metainfo", encode_base64(manifest)},
                       {"download-dir", content.parent_path().string()},
                       {"labels", json::array({label})},
                       {"paused", false},
                       {"source", true}};
    const json answer = client_->call("torrent-add", request);
    const remote::Added added = remote::added_of(answer);
    torrent_ = added.id;
    was_there_ = added.duplicate;
    remove(old);
    return before;
}

std::filesystem::path LocalDaemon::folder() const {
    for (const Place& place : places())
        if (place.torrent == torrent_) return place.folder;
    return {};
}

std::int64_t LocalDaemon::uploaded(const std::string& hash) const {
    const json found =
        client_
            ->call("torrent-get", {{"ids", json::array({hash})}, {"fields", json::array({"uploadedEver"})}})
            .at("torrents");
    return found.empty() ? 0 : found.at(0).value("uploadedEver", std::int64_t{0});
}

std::vector<LocalDaemon::Place> LocalDaemon::places() const {
    const json all = client_->call("torrent-get", {{"fields",
                                                    {"id", "name", "downloadDir", "labels", "hashString",
                                                     "peersConnected", "shoalSource", "addedDate"}}});
    std::vector<Place> places;
    for (const json& one : all.at("torrents"))
        places.push_back({one.at("id"), one.at("downloadDir").get<std::string>(), one.at("name"),
                          one.at("labels").get<std::vector<std::string>>(), one.at("hashString"),
                          one.value("peersConnected", 0), one.value("shoalSource", false),
                          std::chrono::system_clock::from_time_t(one.value("addedDate", std::time_t{0}))});
    return places;
}

void LocalDaemon::add_label(const std::string& hash, const std::string& channel) {
    for (Place& place : places()) {
        if (!place.is_source || place.hash != hash || std::ranges::contains(place.labels, channel)) continue;
        place.labels.push_back(channel);
        client_->call("torrent-set", {{"ids", {place.torrent}}, {"labels", place.labels}});
    }
}

void LocalDaemon::keep_only(const std::string& channel, const std::set<std::string>& kept,
                            const std::string& previous) {
    std::vector<Place> served = places();
    std::erase_if(served, [&](const Place& place) {
        return place.torrent == torrent_ ||
               !(place.is_snapshot_of(channel) ||
                 (place.is_source && std::ranges::count(place.labels, channel) > 0));
    });
    std::int64_t last_release = 0;
    for (const Place& place : served)
        if (kept.contains(place.hash) || place.hash == previous)
            last_release = std::max(last_release, place.torrent);
    const auto recent = time_of_day() - std::chrono::hours(1);
    for (Place& place : served) {
        const bool may_be_published = last_release != 0 ? place.torrent > last_release : place.added > recent;
        // A slow host finishes the release that it has begun.
        if (!kept.empty() && (kept.contains(place.hash) || may_be_published || place.peers > 0)) continue;
        std::erase(place.labels, channel);
        if (!place.labels.empty()) {
            client_->call("torrent-set", {{"ids", {place.torrent}}, {"labels", place.labels}});
            continue;
        }
        remove({place.torrent});
        if (ContentSnapshot::is_folder(place.folder)) ContentSnapshot::remove(place.folder);
    }
}

void LocalDaemon::remove(const std::vector<std::int64_t>& torrents) {
    if (!torrents.empty()) client_->call("torrent-remove", {{"ids", torrents}});
}

bool LocalDaemon::serves() {
    const json answer =
        client_->call("torrent-get",
                      {{"ids", {torrent_}}, {"fields", {"status", "leftUntilDone", "error", "errorString"}}});
    const json& found = answer.at("torrents");
    if (found.empty()) throw Error(ExitCode::kFailed, "the daemon", "no longer has the torrent");
    const json& one = found.front();
    if (one.at("error") == kLocalError)
        throw Error(ExitCode::kFailed, "the daemon", one.at("errorString").get<std::string>());
    if (one.at("status") == kDownloading && one.at("leftUntilDone") != 0)
        throw Error(ExitCode::kMismatch, "the daemon", "found different content: nothing was published",
                    "publish again when no program writes to it");
    return one.at("status") == kSeeding && one.at("leftUntilDone") == 0;
}

void LocalDaemon::announce() {
    client_->call("torrent-reannounce", {{"ids", {torrent_}}});
}

bool LocalDaemon::say(const std::string& channel, const std::vector<std::string>& items) {
    json list = json::array();
    for (const std::string& item : items) list.push_back(encode_base64(item));
    try {
        client_->call("channel-say", {{"name", channel}, {"items", list}});
        return true;
    } catch (const Error&) {
        return false;
    }
}

void LocalDaemon::forget() {
    if (!was_there_) remove({torrent_});
}

}  // namespace shoal::client
