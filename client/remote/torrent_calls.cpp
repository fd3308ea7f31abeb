#include "client/remote/torrent_calls.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <map>
#include <thread>

#include "client/remote/torrent_match.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"

namespace shoal::remote {
namespace {

using nlohmann::json;

bool is_number(const std::string& text) {
    return !text.empty() && text.size() < 19 &&
           std::all_of(text.begin(), text.end(), [](unsigned char c) { return std::isdigit(c) != 0; });
}

/// "007" can only be a name.
bool is_id(const std::string& text) {
    return is_number(text) && !text.starts_with('0');
}

Rows fetch_rows(Rpc& client, const json& ids, RowDetail detail) {
    json arguments{{"fields", row_fields(detail)}, {"format", "table"}};
    if (!ids.is_null()) arguments["ids"] = ids;
    return read_rows(client.call("torrent-get", arguments), detail);
}

json ids_of(const Rows& rows) {
    json ids = json::array();
    for (const TorrentRow& row : rows) ids.push_back(row.id);
    return ids;
}

/// A hybrid torrent's v2 hash stands in no row, but its daemon knows it: the number instead.
std::string known_hash(Rpc& client, const std::string& torrent) {
    if (!is_info_hash(torrent)) return torrent;
    const json found =
        client.call("torrent-get", {{"ids", json::array({torrent})}, {"fields", json::array({"id"})}});
    const json& torrents = found.at("torrents");
    return torrents.empty() ? torrent : dump_json(torrents.at(0).at("id"));
}

/// The names of all torrents, or of only those that are meant if each word is the name of one.
Rows candidates(Rpc& client, const std::vector<std::string>& words) {
    json arguments{{"fields", row_fields(RowDetail::kNames)}, {"format", "table"}};
    // An ID or a hash takes precedence over a name, and JSON has only UTF-8.
    const auto may_be_name = [](const std::string& word) {
        return !is_id(word) && !is_info_hash(word) && printable(word) == word;
    };
    if (std::ranges::all_of(words, may_be_name)) {
        json by_name = arguments;
        by_name["shoal-names"] = words;
        Rows rows = read_rows(client.call("torrent-get", by_name), RowDetail::kNames);
        if (std::ranges::all_of(words, [&](const std::string& word) {
                return std::ranges::contains(rows, word, &TorrentRow::name);
            }))
            return rows;
    }
    return read_rows(client.call("torrent-get", arguments), RowDetail::kNames);
}

Rows matching(Rpc& client, std::vector<std::string> torrents, RowDetail detail) {
    if (std::all_of(torrents.begin(), torrents.end(), is_number)) {
        json ids = json::array();
        for (const std::string& torrent : torrents) ids.push_back(std::stoll(torrent));
        const Rows rows = fetch_rows(client, ids, detail);
        const auto is_there = [&](const std::string& torrent) {
            return std::any_of(rows.begin(), rows.end(),
                               [&](const TorrentRow& row) { return std::to_string(row.id) == torrent; });
        };
        if (std::all_of(torrents.begin(), torrents.end(), is_there)) return rows;
    }
    for (std::string& torrent : torrents) torrent = known_hash(client, torrent);
    Rows rows = fetch_rows(client, ids_of(match_torrents(candidates(client, torrents), torrents)), detail);
    // They may have been removed meanwhile.
    return rows.empty() ? match_torrents(rows, torrents) : rows;
}

/// The protocol counts in kB/s: rounded up, so that a small limit does not become a stop.
void put(json& arguments, const std::optional<std::uint64_t>& rate, const char* limit, const char* limited) {
    if (!rate) return;
    arguments[limited] = *rate > 0;
    if (*rate > 0) arguments[limit] = (*rate + 999) / 1000;
}

}  // namespace

Rows find_torrents(Rpc& client, const std::vector<std::string>& torrents, RowDetail detail) {
    const bool all = torrents.empty() || std::ranges::contains(torrents, "all");
    return all ? fetch_rows(client, nullptr, detail) : matching(client, torrents, detail);
}

Rows all_rows(const Replies<Rows>& replies) {
    Rows all;
    for (const auto& [host, rows] : replies.answers)
        for (const TorrentRow& row : rows) all.emplace_back(row).host = host;
    return all;
}

json daemon_state(Rpc& client) {
    const json session =
        client.call("session-get", {{"fields", {"version", "shoal-version", "download-dir", "config-dir"}}});
    const json stats = client.call("session-stats", json::object());
    const json space = client.call("free-space", {{"path", session.at("download-dir")}});
    const json& total = stats.at("cumulative-stats");
    // Without shoal-version, the daemon is Transmission.
    const std::string version = session.contains("shoal-version")
                                    ? session.at("shoal-version").get<std::string>() + " (shoal)"
                                    : session.at("version").get<std::string>();
    return {{"version", version},
            {"download_folder", session.at("download-dir")},
            {"state_folder", session.at("config-dir")},
            {"free_bytes", space.at("size-bytes")},
            {"torrents", stats.at("torrentCount")},
            {"paused", stats.at("pausedTorrentCount")},
            {"active", stats.at("activeTorrentCount")},
            {"rate_down", stats.at("downloadSpeed")},
            {"rate_up", stats.at("uploadSpeed")},
            {"downloaded", total.at("downloadedBytes")},
            {"uploaded", total.at("uploadedBytes")},
            {"zone", stats.value("shoal-zone", "")},
            {"networks", stats.value("shoal-networks", json::array())},
            {"seconds_up", stats.at("current-stats").at("secondsActive")}};
}

namespace {

/// @param answer  of torrent-remove
void await_deletions(Rpc& client, Rows& rows, json answer) {
    std::map<std::int64_t, TorrentRow*> by_id;
    for (TorrentRow& row : rows) {
        by_id[row.id] = &row;
        row.kept = "the daemon does not report whether it has deleted the files";
    }
    std::vector<std::int64_t> failed;
    std::vector<std::string> reasons;
    for (std::chrono::milliseconds pause(5);; pause = std::min(2 * pause, std::chrono::milliseconds(500))) {
        std::vector<std::int64_t> pending;
        for (const json& one : answer.contains("deletions") ? answer.at("deletions") : json::array()) {
            TorrentRow& row = *by_id.at(one.at("id"));
            one.at("why").get_to(row.kept);
            if (one.at("state") == "deleting") pending.push_back(row.id);
            if (one.at("state") == "deleted") row.result = "deleted";
            if (one.at("state") == "failed") {
                failed.push_back(row.id);
                reasons.push_back(row.kept);
            }
        }
        if (pending.empty()) break;
        std::this_thread::sleep_for(pause);
        answer = client.call("deletion-get", {{"ids", pending}});
    }
    if (failed.empty()) return;
    throw Error(ExitCode::kFileSystem,
                fmt::format("{} {}", failed.size() == 1 ? "torrent" : "torrents", fmt::join(failed, ", ")),
                fmt::format("removed, but not all files were deleted: {}", fmt::join(reasons, "; ")));
}

}  // namespace

void change_torrents(Rpc& client, Rows& rows, const TorrentChange& change) {
    if (rows.empty()) return;
    json arguments = change.arguments;
    arguments["ids"] = ids_of(rows);
    const json answer = client.call(change.method, arguments);
    for (TorrentRow& row : rows) row.result = change.result;
    if (change.arguments.contains("delete-local-data")) await_deletions(client, rows, answer);
    if (!answer.contains("replacing")) return;
    for (const json& entry : answer.at("replacing")) {
        const auto row = std::ranges::find(rows, entry.at("id").get<std::int64_t>(), &TorrentRow::id);
        if (row == rows.end()) continue;
        entry.at("paths").get_to(row->replacing);
        entry.at("count").get_to(row->replacing_count);
    }
}

Rows apply_change(Rpc& client, const std::vector<std::string>& torrents, const TorrentChange& change) {
    if (change.is_for_daemon()) {
        client.call(change.method, change.arguments);
        return {};
    }
    Rows rows = find_torrents(client, torrents);
    change_torrents(client, rows, change);
    if (change.method == verification().method && std::ranges::count(torrents, "all") > 0) {
        try {
            client.call("content-verify", {{"ids", json::array()}, {"blobs", true}});
        } catch (const Refusal&) {  // it is Transmission, or is checking them already
        }
    }
    return rows;
}

TorrentChange verification() {
    return {"torrent-verify", "checking"};
}

TorrentChange removal(bool delete_content) {
    if (!delete_content) return {"torrent-remove", "removed"};
    return {"torrent-remove", "removed", {{"delete-local-data", true}}};
}

TorrentChange limit_change(const std::vector<std::string>& torrents, const RateLimits& limits,
                           std::optional<int> priority) {
    if (!limits.down && !limits.up && !priority)
        throw Error(ExitCode::kUsage, "limit", "nothing to change",
                    "pass --down, --up or both; 'unlimited' removes a limit");
    json arguments = json::object();
    if (torrents.empty()) {
        put(arguments, limits.down, "speed-limit-down", "speed-limit-down-enabled");
        put(arguments, limits.up, "speed-limit-up", "speed-limit-up-enabled");
        return {"session-set", "limited", arguments};
    }
    if (priority) arguments["bandwidthPriority"] = *priority;
    put(arguments, limits.down, "downloadLimit", "downloadLimited");
    put(arguments, limits.up, "uploadLimit", "uploadLimited");
    return {"torrent-set", limits.down || limits.up ? "limited" : "changed", arguments};
}

}  // namespace shoal::remote
