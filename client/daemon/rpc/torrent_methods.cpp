#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/metainfo/magnet.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;
using Tiers = std::vector<std::vector<std::string>>;

constexpr double kMaxRatio = 1e6;

/// Sets `value` for the files that the argument names.
template <typename Value>
void choose_files(std::vector<std::pair<std::uint32_t, Value>>& chosen, const json& arguments,
                  const char* name, Value value, std::uint32_t file_count) {
    const auto indices = numbers_argument(arguments, name);
    if (!indices) return;
    if (indices->empty())
        for (std::uint32_t i = 0; i < file_count; ++i) chosen.emplace_back(i, value);
    for (const std::int64_t index : *indices) {
        if (index < 0 || index >= static_cast<std::int64_t>(file_count)) {
            throw Error(ExitCode::kUsage, name,
                        fmt::format("there is no file {}: the torrent has {}", index, file_count));
        }
        chosen.emplace_back(static_cast<std::uint32_t>(index), value);
    }
}

std::string checked_url(const std::string& url) {
    const bool scheme =
        url.starts_with("http://") || url.starts_with("https://") || url.starts_with("udp://");
    if (!scheme || url.find_first_of(" \t\r\n") != std::string::npos)
        throw Error(ExitCode::kUsage, url, "not a tracker",
                    "write it like http://host:6969/announce or udp://host:6969");
    return url;
}

Tiers tiers_of(const std::vector<TrackerView>& trackers) {
    Tiers tiers;
    for (std::size_t i = 0; i < trackers.size(); ++i) {
        if (i == 0 || trackers[i].tier != trackers[i - 1].tier) tiers.emplace_back();
        tiers.back().push_back(trackers[i].announce);
    }
    return tiers;
}

Tiers tiers_from_text(const std::string& text) {
    Tiers tiers(1);
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (!line.empty() && line.back() == '\r') line.pop_back();
        if (line.empty()) {
            if (!tiers.back().empty()) tiers.emplace_back();
        } else {
            tiers.back().push_back(checked_url(line));
        }
    }
    return tiers;
}

/// trackerReplace is a flat list of an id and a URL by turns.
void replace_trackers(std::vector<TrackerView>& trackers, const json& pairs) {
    if (!pairs.is_array() || pairs.size() % 2 != 0)
        throw Error(ExitCode::kUsage, "trackerReplace", "must be a list of ids and URLs by turns");
    for (std::size_t i = 0; i < pairs.size(); i += 2) {
        const bool typed = pairs[i].is_number_unsigned() && pairs[i + 1].is_string();
        if (!typed || pairs[i].get<std::size_t>() >= trackers.size())
            throw Error(ExitCode::kUsage, "trackerReplace", "there is no tracker of that id");
        trackers[pairs[i].get<std::size_t>()].announce = checked_url(pairs[i + 1].get<std::string>());
    }
}

/// Ids are positions in the list, so whatever is removed or replaced is meant before anything is added.
std::optional<Tiers> changed_trackers(const Engine& engine, TorrentNumber torrent, const json& arguments) {
    if (const auto text = text_argument(arguments, "trackerList")) return tiers_from_text(*text);
    const auto added = texts_argument(arguments, "trackerAdd");
    const auto removed = numbers_argument(arguments, "trackerRemove");
    const auto replaced = arguments.find("trackerReplace");
    if (!added && !removed && replaced == arguments.end()) return std::nullopt;
    std::vector<TrackerView> trackers = engine.trackers(torrent);
    if (replaced != arguments.end()) replace_trackers(trackers, *replaced);
    if (removed) {
        for (const std::int64_t id : *removed) {
            if (id < 0 || id >= static_cast<std::int64_t>(trackers.size()))
                throw Error(ExitCode::kUsage, "trackerRemove", fmt::format("there is no tracker {}", id));
            trackers[static_cast<std::size_t>(id)].announce.clear();
        }
    }
    std::erase_if(trackers, [](const TrackerView& tracker) { return tracker.announce.empty(); });
    Tiers tiers = tiers_of(trackers);
    if (added)
        for (const std::string& url : *added) tiers.push_back({checked_url(url)});
    return tiers;
}

template <typename Enum>
std::optional<Enum> enum_argument(const json& arguments, const char* name, Enum min, Enum max) {
    const auto number = number_argument(arguments, name, static_cast<int>(min), static_cast<int>(max));
    return number ? std::optional(static_cast<Enum>(*number)) : std::nullopt;
}

/// The file choices of `torrent-add` and `torrent-set`. An empty list means all files.
TorrentChange file_change(std::uint32_t files, const json& arguments) {
    TorrentChange change;
    choose_files(change.wanted, arguments, "files-unwanted", false, files);
    choose_files(change.wanted, arguments, "files-wanted", true, files);
    choose_files(change.priorities, arguments, "priority-low", FilePriority::kLow, files);
    choose_files(change.priorities, arguments, "priority-normal", FilePriority::kNormal, files);
    choose_files(change.priorities, arguments, "priority-high", FilePriority::kHigh, files);
    return change;
}

/// Clients put commas between labels, so a label cannot hold one.
std::optional<std::vector<std::string>> labels_argument(const json& arguments) {
    auto labels = texts_argument(arguments, "labels");
    for (const std::string& label : labels.value_or(std::vector<std::string>())) {
        if (label.empty() || label.contains(','))
            throw Error(ExitCode::kUsage, "labels", "must not be empty or hold a comma");
    }
    return labels;
}

std::optional<TorrentPriority> priority_argument(const json& arguments) {
    return enum_argument(arguments, "bandwidthPriority", TorrentPriority::kLow, TorrentPriority::kHigh);
}

TorrentChange torrent_change(const Engine& engine, TorrentNumber torrent, const json& arguments) {
    TorrentChange change = file_change(engine.view(torrent).files, arguments);
    change.limited_down = flag_argument(arguments, "downloadLimited");
    change.limited_up = flag_argument(arguments, "uploadLimited");
    change.limit_down = rate_argument(arguments, "downloadLimit");
    change.limit_up = rate_argument(arguments, "uploadLimit");
    change.honors_session_limits = flag_argument(arguments, "honorsSessionLimits");
    change.peer_limit = number_argument(arguments, "peer-limit", 0, kMostPeers);
    change.ratio_source = enum_argument(arguments, "seedRatioMode", GoalSource::kSession, GoalSource::kNone);
    change.idle_source = enum_argument(arguments, "seedIdleMode", GoalSource::kSession, GoalSource::kNone);
    change.ratio_limit = real_argument(arguments, "seedRatioLimit");
    if (change.ratio_limit && (*change.ratio_limit < 0 || *change.ratio_limit > kMaxRatio))
        throw Error(ExitCode::kUsage, "seedRatioLimit", "must be from 0 to 1000000");
    change.idle_minutes = number_argument(arguments, "seedIdleLimit", 0, kMostMinutes);
    change.labels = labels_argument(arguments);
    change.trackers = changed_trackers(engine, torrent, arguments);
    change.priority = priority_argument(arguments);
    return change;
}

/// `action` on all of them, also where one fails; the first failure is the answer's.
template <typename Action>
json for_each_selected(Engine& engine, const json& arguments, Action action) {
    std::string failure;
    ExitCode code = ExitCode::kFailed;
    for (const TorrentNumber torrent : select_torrents(engine, arguments).torrents) {
        try {
            action(torrent);
        } catch (const std::exception& error) {
            if (!failure.empty()) continue;
            failure = fmt::format("torrent {}: {}", torrent, error.what());
            if (const auto* const ours = dynamic_cast<const Error*>(&error)) code = ours->code();
        }
    }
    if (!failure.empty()) throw Error(code, failure, "");
    return {};
}

std::string absolute_path(const json& arguments, const char* name) {
    const auto path = text_argument(arguments, name).value_or("");
    if (!path.empty() && !std::filesystem::path(path).is_absolute())
        throw Error(ExitCode::kUsage, name, fmt::format("'{}' is not an absolute path", path));
    return path;
}

json brief(const Engine& engine, TorrentNumber torrent) {
    const TorrentView view = engine.view(torrent);
    return {{"id", view.number}, {"name", view.name}, {"hashString", view.hash}};
}

json merged_json(const Merged& merged) {
    json ignored = json::array();
    for (const auto& [url, why] : merged.ignored) ignored.push_back({{"url", url}, {"why", why}});
    return {{"trackers", merged.trackers},
            {"web_seeds", merged.web_seeds},
            {"metadata", merged.metadata},
            {"ignored", ignored}};
}

json torrent_add(Engine& engine, const json& arguments) {
    AddRequest request;
    const auto filename = text_argument(arguments, "filename");
    const auto metainfo = text_argument(arguments, "metainfo");
    if (metainfo) {
        auto bytes = decode_base64(*metainfo);
        if (!bytes || bytes->empty()) throw Error(ExitCode::kBadTorrent, "metainfo", "not base64");
        request.manifest = std::move(*bytes);
    } else if (filename && !client::as_magnet(*filename).empty()) {
        request.magnet = client::as_magnet(*filename);
    } else {
        throw Error(ExitCode::kUsage, "no filename or metainfo specified", "");
    }
    request.folder = absolute_path(arguments, "download-dir");
    request.paused = flag_argument(arguments, "paused");
    request.peer_limit = number_argument(arguments, "peer-limit", 0, kMostPeers).value_or(0);
    request.priority = priority_argument(arguments).value_or(TorrentPriority::kNormal);
    request.labels = labels_argument(arguments).value_or(std::vector<std::string>{});
    request.reuse = absolute_path(arguments, "reuse");
    request.replace = flag_argument(arguments, "replace").value_or(false);
    request.keep_old = flag_argument(arguments, "keep-old").value_or(false);
    request.own_place = true;
    request.choose = [&arguments](std::uint32_t files) { return file_change(files, arguments); };
    const bool source = flag_argument(arguments, "source").value_or(false);
    if (source) request.role = TorrentRole::kSource;
    const AddResult added = engine.add(request);
    json answer{{added.duplicate ? "torrent-duplicate" : "torrent-added", brief(engine, added.number)}};
    if (added.merged.any() || !added.merged.ignored.empty())
        answer["torrent-duplicate"]["shoalMerged"] = merged_json(added.merged);
    return answer;
}

/// Our own: `torrents` holds the arguments of torrent-add for each. What one is refused with is in its place
/// of the answer, as `error`; the others are added.
json torrents_add(Engine& engine, const json& arguments) {
    const auto torrents = arguments.find("torrents");
    if (torrents == arguments.end() || !torrents->is_array())
        throw Error(ExitCode::kUsage, "torrents", "must be a list of what torrent-add takes");
    json results = json::array();
    const auto unsaved = engine.add_together([&] {
        for (const json& torrent : *torrents) {
            try {
                if (!torrent.is_object()) throw Error(ExitCode::kUsage, "torrent", "must be an object");
                if (const auto why = text_argument(torrent, kRefused))
                    throw Error(ExitCode::kFailed, *why, "");
                results.push_back(torrent_add(engine, torrent));
            } catch (const std::exception& failure) {
                results.push_back({{"error", failure.what()}});
            }
        }
    });
    for (json& result : results) {
        const auto added = result.find("torrent-added");
        if (unsaved.empty() || added == result.end()) continue;
        const auto failed = unsaved.find(added->at("id").get<TorrentNumber>());
        if (failed != unsaved.end()) result = {{"error", failed->second}};
    }
    return {{"torrents", std::move(results)}};
}

/// A method that has no argument but `ids`.
template <void (Engine::*kAction)(TorrentNumber)>
json plain_method(Engine& engine, const json& arguments) {
    return for_each_selected(engine, arguments, [&](TorrentNumber torrent) { (engine.*kAction)(torrent); });
}

json torrent_start(Engine& engine, const json& arguments) {
    constexpr std::size_t kMaxPaths = 10;
    json result;
    for_each_selected(engine, arguments, [&](TorrentNumber torrent) {
        std::vector<std::string> paths = engine.start(torrent);
        const std::size_t count = paths.size();
        paths.resize(std::min(count, kMaxPaths));
        if (count > 0) result["replacing"].push_back({{"id", torrent}, {"count", count}, {"paths", paths}});
    });
    return result;
}

json deletion_json(const Engine& engine, TorrentNumber removed) {
    constexpr std::array kStates{"deleting", "deleted", "kept", "failed"};
    const DeletionView deletion = engine.deletion(removed);
    return {{"id", removed},
            {"state", kStates.at(static_cast<std::size_t>(deletion.state))},
            {"why", deletion.why}};
}

json torrent_remove(Engine& engine, const json& arguments) {
    const bool with_content = flag_argument(arguments, "delete-local-data").value_or(false);
    json result;
    for_each_selected(engine, arguments, [&](TorrentNumber torrent) {
        engine.remove(torrent, with_content);
        if (with_content) result["deletions"].push_back(deletion_json(engine, torrent));
    });
    return result;
}

json deletion_get(Engine& engine, const json& arguments) {
    json deletions = json::array();
    for (const TorrentNumber removed :
         numbers_argument(arguments, "ids").value_or(std::vector<std::int64_t>()))
        deletions.push_back(deletion_json(engine, removed));
    return {{"deletions", deletions}};
}

json torrent_set_location(Engine& engine, const json& arguments) {
    const std::string folder = absolute_path(arguments, "location");
    if (folder.empty()) throw Error(ExitCode::kUsage, "location", "missing");
    const bool move = flag_argument(arguments, "move").value_or(false);
    return for_each_selected(engine, arguments,
                             [&](TorrentNumber torrent) { engine.relocate(torrent, folder, move); });
}

json torrent_rename_path(Engine& engine, const json& arguments) {
    const auto path = text_argument(arguments, "path");
    const auto name = text_argument(arguments, "name");
    if (!path || !name) throw Error(ExitCode::kUsage, "path and name", "missing");
    const bool plain = !name->empty() && *name != "." && *name != ".." &&
                       name->find_first_of(std::string_view("/\0", 2)) == std::string::npos;
    if (!plain) throw Error(ExitCode::kUsage, "name", "must be a plain file name");
    const auto torrents = select_torrents(engine, arguments).torrents;
    if (torrents.size() != 1) throw Error(ExitCode::kUsage, "ids", "must name exactly one torrent");
    engine.rename(torrents.front(), *path, *name);
    return {{"path", *path}, {"name", *name}, {"id", torrents.front()}};
}

json torrent_set(Engine& engine, const json& arguments) {
    const std::string folder = absolute_path(arguments, "location");
    return for_each_selected(engine, arguments, [&](TorrentNumber torrent) {
        engine.change(torrent, torrent_change(engine, torrent, arguments));
        if (!folder.empty()) engine.relocate(torrent, folder, false);
    });
}

/// The daemon's queue is ordered by priority, so a move changes that by `kSteps`.
template <int kSteps>
json queue_move(Engine& engine, const json& arguments) {
    return for_each_selected(engine, arguments, [&](TorrentNumber torrent) {
        const int moved = static_cast<int>(engine.view(torrent).settings.priority) + kSteps;
        TorrentChange change;
        change.priority = static_cast<TorrentPriority>(std::clamp(
            moved, static_cast<int>(TorrentPriority::kLow), static_cast<int>(TorrentPriority::kHigh)));
        engine.change(torrent, change);
    });
}

}  // namespace

void add_torrent_methods(MethodTable& table) {
    table.insert({{"torrent-get", torrent_get},
                  {"torrent-set", torrent_set},
                  {"torrent-add", torrent_add},
                  {"torrents-add", torrents_add},
                  {"torrent-start", torrent_start},
                  {"torrent-start-now", torrent_start},
                  {"torrent-stop", plain_method<&Engine::stop>},
                  {"torrent-verify", plain_method<&Engine::verify>},
                  {"torrent-reannounce", plain_method<&Engine::reannounce>},
                  {"torrent-remove", torrent_remove},
                  {"queue-move-top", queue_move<2>},
                  {"queue-move-up", queue_move<1>},
                  {"queue-move-down", queue_move<-1>},
                  {"queue-move-bottom", queue_move<-2>},
                  {"deletion-get", deletion_get},
                  {"torrent-set-location", torrent_set_location},
                  {"torrent-rename-path", torrent_rename_path}});
}

}  // namespace shoal::daemon
