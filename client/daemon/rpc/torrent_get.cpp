#include <algorithm>
#include <nlohmann/json.hpp>
#include <string_view>
#include <unordered_map>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/daemon/rpc/torrent_lists.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/bit_field.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

/// One torrent while its fields are written: asks the engine for each part once, and only when a field needs
/// it.
class FieldSource {
  public:
    FieldSource(const Engine& engine, TorrentNumber torrent)
        : engine_(engine), torrent_(torrent), view_(engine.view(torrent)) {}

    [[nodiscard]] const Engine& engine() const { return engine_; }
    [[nodiscard]] const TorrentView& view() const { return view_; }
    const TorrentDetail& detail() { return once(detail_, &Engine::detail); }
    const std::vector<FileView>& files() { return once(files_, &Engine::files); }
    const std::vector<PeerView>& peers() { return once(peers_, &Engine::peers); }
    const std::vector<TrackerView>& trackers() { return once(trackers_, &Engine::trackers); }

  private:
    template <typename Part>
    const Part& once(std::optional<Part>& part, Part (Engine::*ask)(TorrentNumber) const) {
        if (!part) part = (engine_.*ask)(torrent_);
        return *part;
    }

    const Engine& engine_;
    TorrentNumber torrent_;
    TorrentView view_;
    std::optional<TorrentDetail> detail_;
    std::optional<std::vector<FileView>> files_;
    std::optional<std::vector<PeerView>> peers_;
    std::optional<std::vector<TrackerView>> trackers_;
};

using Getter = json (*)(FieldSource&);

constexpr std::int64_t kNoEta = -1;       // TR_ETA_NOT_AVAIL
constexpr std::int64_t kUnknownEta = -2;  // TR_ETA_UNKNOWN

/// -1: nothing was transferred; -2: infinite. The protocol's own conventions.
double ratio(std::uint64_t up, std::uint64_t down) {
    if (down > 0) return static_cast<double>(up) / static_cast<double>(down);
    return up > 0 ? -2 : -1;
}

double share(std::uint64_t part, std::uint64_t whole) {
    return whole == 0 ? 1 : static_cast<double>(part) / static_cast<double>(whole);
}

/// Of a magnet link nobody knows yet how much it is. Clients take 0 for done.
std::uint64_t left(const TorrentView& view) {
    return view.has_metadata ? view.left : std::max<std::uint64_t>(1, view.left);
}

std::int64_t eta(const TorrentView& view) {
    if (view.state != TorrentState::kDownloading) return kNoEta;
    if (left(view) == 0) return kNoEta;
    if (view.rate_down == 0) return kUnknownEta;
    return static_cast<std::int64_t>(view.left / view.rate_down);
}

json kilobytes(std::uint64_t bytes) {
    return bytes / 1000;
}

template <typename Enum>
json number(Enum value) {
    return static_cast<int>(value);
}

/// As with Transmission, the files of a seed are at their final path. Their flush can take long.
TorrentState shown_state(const TorrentView& view) {
    return view.state == TorrentState::kSeeding && view.staged ? TorrentState::kDownloading : view.state;
}

int peer_limit(FieldSource& s) {
    const int own = s.view().settings.peer_limit;
    return own > 0 ? own : s.engine().session().peer_limit_per_torrent;
}

/// Our own field: Transmission's "webseeds" are URLs alone.
json web_seed_states(const TorrentDetail& detail) {
    json states = json::array();
    for (const std::string& url : detail.web_seeds) {
        const auto failure = detail.web_seed_failures.find(url);
        states.push_back(
            {{"url", url},
             {"why", failure == detail.web_seed_failures.end() ? json() : json(failure->second)}});
    }
    return states;
}

/// Our own field: Transmission has no word for it, and clients only get what they ask for.
json slow_json(FieldSource& s) {
    const SlowView slow = s.engine().slow(s.view().number);
    if (slow.cause.empty()) return nullptr;
    return {{"cause", slow.cause}, {"why", slow.why}};
}

/// The field that lists `kElement` of each file.
template <json (*kElement)(const FileView&)>
json file_list(FieldSource& s) {
    json list = json::array();
    for (const FileView& file : s.files()) list.push_back(kElement(file));
    return list;
}

json file_json(const FileView& file) {
    return {{"bytesCompleted", file.have}, {"length", file.size}, {"name", file.path}};
}

json file_stat_json(const FileView& file) {
    return {{"bytesCompleted", file.have}, {"wanted", file.wanted}, {"priority", number(file.priority)}};
}

json file_bytes(const FileView& file) {
    return file.have;
}

json file_priority(const FileView& file) {
    return number(file.priority);
}

/// Transmission answers numbers here, whatever its documentation calls them, and clients rely on it.
json file_wanted(const FileView& file) {
    return file.wanted ? 1 : 0;
}

const std::unordered_map<std::string_view, Getter>& getters() {
    static const std::unordered_map<std::string_view, Getter> table{
        {"activityDate", [](FieldSource& s) -> json { return s.view().active_at; }},
        {"addedDate", [](FieldSource& s) -> json { return s.view().added_at; }},
        {"availability", [](FieldSource& s) -> json { return s.engine().availability(s.view().number); }},
        {"bandwidthPriority", [](FieldSource& s) { return number(s.view().settings.priority); }},
        {"bytesCompleted", file_list<file_bytes>},
        {"comment", [](FieldSource& s) -> json { return s.detail().comment; }},
        {"corruptEver", [](FieldSource& s) -> json { return s.view().corrupt; }},
        {"creator", [](FieldSource& s) -> json { return s.detail().creator; }},
        {"dateCreated", [](FieldSource& s) -> json { return s.detail().created_at; }},
        {"desiredAvailable", [](FieldSource& s) -> json { return s.view().available; }},
        {"doneDate", [](FieldSource& s) -> json { return s.view().done_at; }},
        {"downloadDir", [](FieldSource& s) -> json { return s.view().folder; }},
        {"downloadedEver", [](FieldSource& s) -> json { return s.view().downloaded; }},
        {"downloadLimit", [](FieldSource& s) { return kilobytes(s.view().settings.limit_down); }},
        {"downloadLimited", [](FieldSource& s) -> json { return s.view().settings.limited_down; }},
        {"editDate", [](FieldSource& s) -> json { return s.view().edited_at; }},
        {"error", [](FieldSource& s) { return number(s.view().trouble); }},
        {"errorString", [](FieldSource& s) -> json { return s.view().trouble_text; }},
        {"eta", [](FieldSource& s) -> json { return eta(s.view()); }},
        {"etaIdle", [](FieldSource&) -> json { return kNoEta; }},
        {"file-count", [](FieldSource& s) -> json { return s.view().files; }},
        {"files", file_list<file_json>},
        {"fileStats", file_list<file_stat_json>},
        {"group", [](FieldSource&) -> json { return ""; }},
        {"hashString", [](FieldSource& s) -> json { return s.view().hash; }},
        {"haveUnchecked", [](FieldSource& s) -> json { return s.view().have_unverified; }},
        {"haveValid", [](FieldSource& s) -> json { return s.view().have_verified; }},
        {"honorsSessionLimits",
         [](FieldSource& s) -> json { return s.view().settings.honors_session_limits; }},
        {"id", [](FieldSource& s) -> json { return s.view().number; }},
        {"isFinished", [](FieldSource& s) -> json { return s.view().goal_met; }},
        {"isPrivate", [](FieldSource& s) -> json { return s.view().is_private; }},
        {"isStalled", [](FieldSource& s) -> json { return s.view().stalled; }},
        {"labels", [](FieldSource& s) -> json { return s.view().settings.labels; }},
        {"leftUntilDone", [](FieldSource& s) -> json { return left(s.view()); }},
        {"magnetLink", [](FieldSource& s) -> json { return s.detail().magnet; }},
        {"manualAnnounceTime", [](FieldSource&) -> json { return -1; }},
        {"maxConnectedPeers", [](FieldSource& s) -> json { return peer_limit(s); }},
        {"metadataPercentComplete", [](FieldSource& s) -> json { return s.view().has_metadata ? 1.0 : 0.0; }},
        {"name", [](FieldSource& s) -> json { return s.view().name; }},
        {"peer-limit", [](FieldSource& s) -> json { return peer_limit(s); }},
        {"peers", [](FieldSource& s) { return peers_json(s.peers()); }},
        {"peersConnected", [](FieldSource& s) -> json { return s.view().peers; }},
        {"peersFrom", [](FieldSource& s) { return peer_sources_json(s.peers()); }},
        {"peersGettingFromUs", [](FieldSource& s) -> json { return s.view().peers_receiving; }},
        {"peersSendingToUs", [](FieldSource& s) -> json { return s.view().peers_sending; }},
        {"percentComplete",
         [](FieldSource& s) -> json {
             return s.view().has_metadata ? share(s.view().have_verified, s.view().size) : 0.0;
         }},
        {"percentDone",
         [](FieldSource& s) -> json {
             const TorrentView& view = s.view();
             return view.has_metadata ? share(view.size_wanted - view.left, view.size_wanted) : 0.0;
         }},
        {"pieceCount", [](FieldSource& s) -> json { return s.view().pieces; }},
        {"pieces",
         [](FieldSource& s) -> json { return encode_base64(pack_bits(s.engine().pieces(s.view().number))); }},
        {"pieceSize", [](FieldSource& s) -> json { return s.view().piece_size; }},
        {"primary-mime-type", [](FieldSource&) -> json { return "application/octet-stream"; }},
        {"priorities", file_list<file_priority>},
        {"queuePosition", [](FieldSource& s) -> json { return s.view().number; }},
        {"rateDownload", [](FieldSource& s) -> json { return s.view().rate_down; }},
        {"rateUpload", [](FieldSource& s) -> json { return s.view().rate_up; }},
        {"recheckProgress", [](FieldSource& s) -> json { return s.view().check_progress; }},
        {"secondsDownloading", [](FieldSource& s) -> json { return s.view().seconds_downloading; }},
        {"secondsSeeding", [](FieldSource& s) -> json { return s.view().seconds_seeding; }},
        {"seedIdleLimit", [](FieldSource& s) -> json { return s.view().settings.idle_minutes; }},
        {"seedIdleMode", [](FieldSource& s) { return number(s.view().settings.idle_source); }},
        {"seedRatioLimit", [](FieldSource& s) -> json { return s.view().settings.ratio_limit; }},
        {"seedRatioMode", [](FieldSource& s) { return number(s.view().settings.ratio_source); }},
        {"sequentialDownload", [](FieldSource&) -> json { return false; }},
        {"sequentialDownloadFromPiece", [](FieldSource&) -> json { return 0; }},
        {"shoalSlow", slow_json},
        {"shoalSource", [](FieldSource& s) -> json { return s.view().role == TorrentRole::kSource; }},
        {"sizeWhenDone", [](FieldSource& s) -> json { return s.view().size_wanted; }},
        {"startDate", [](FieldSource& s) -> json { return s.view().started_at; }},
        {"status", [](FieldSource& s) { return number(shown_state(s.view())); }},
        {"torrentFile", [](FieldSource& s) -> json { return s.engine().torrent_file(s.view().number); }},
        {"totalSize", [](FieldSource& s) -> json { return s.view().size; }},
        {"trackerList", [](FieldSource& s) -> json { return tracker_list_text(s.trackers()); }},
        {"trackers", [](FieldSource& s) { return trackers_json(s.trackers(), false); }},
        {"trackerStats", [](FieldSource& s) { return trackers_json(s.trackers(), true); }},
        {"uploadedEver", [](FieldSource& s) -> json { return s.view().uploaded; }},
        {"uploadLimit", [](FieldSource& s) { return kilobytes(s.view().settings.limit_up); }},
        {"uploadLimited", [](FieldSource& s) -> json { return s.view().settings.limited_up; }},
        {"uploadRatio",
         [](FieldSource& s) -> json {
             const TorrentView& view = s.view();
             return ratio(view.uploaded, view.downloaded > 0 ? view.downloaded : view.have_verified);
         }},
        {"wanted", file_list<file_wanted>},
        {"webseeds", [](FieldSource& s) -> json { return s.detail().web_seeds; }},
        {"shoalWebSeeds", [](FieldSource& s) { return web_seed_states(s.detail()); }},
        {"webseedsSendingToUs", [](FieldSource& s) -> json { return s.view().web_seeds_sending; }},
    };
    return table;
}

}  // namespace

json torrent_get(Engine& engine, const json& arguments) {
    const auto names = texts_argument(arguments, "fields");
    if (!names) throw Error(ExitCode::kUsage, "fields", "missing");
    std::vector<std::pair<std::string, Getter>> fields;
    json head = json::array();  // the first row of a table
    for (const std::string& name : *names) {
        const auto found = getters().find(name);
        if (found == getters().end()) continue;
        fields.emplace_back(name, found->second);
        head.push_back(name);
    }
    const std::string format = text_argument(arguments, "format").value_or("objects");
    if (format != "objects" && format != "table")
        throw Error(ExitCode::kUsage, "format", "must be 'objects' or 'table'");
    const bool table = format == "table";
    const Selection selection = select_torrents(engine, arguments);
    const auto only_named = texts_argument(arguments, "shoal-names");
    json answer{{"torrents", json::array()}};
    json& torrents = answer["torrents"];
    if (table) torrents.push_back(std::move(head));
    for (const TorrentNumber torrent : selection.torrents) {
        FieldSource source(engine, torrent);
        if (only_named && !std::ranges::contains(*only_named, source.view().name)) continue;
        json& row = torrents.emplace_back(table ? json::array() : json::object());
        if (table) row.get_ref<json::array_t&>().reserve(fields.size());
        for (const auto& [name, get] : fields) (table ? row.emplace_back() : row[name]) = get(source);
    }
    if (selection.recently_active) answer["removed"] = engine.recently_removed();
    return answer;
}

}  // namespace shoal::daemon
