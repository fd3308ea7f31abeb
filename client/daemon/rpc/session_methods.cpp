#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <type_traits>

#include "client/daemon/api/session_change.hpp"
#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "client/daemon/rpc/rpc_call.hpp"
#include "common/base/error.hpp"
#include "common/base/version.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

json units() {
    return {{"speed-units", {"kB/s", "MB/s", "GB/s", "TB/s"}}, {"speed-bytes", 1000},
            {"size-units", {"kB", "MB", "GB", "TB"}},          {"size-bytes", 1000},
            {"memory-units", {"KiB", "MiB", "GiB", "TiB"}},    {"memory-bytes", 1024}};
}

json totals_json(const SessionTotals& totals) {
    return {{"uploadedBytes", totals.uploaded},
            {"downloadedBytes", totals.downloaded},
            {"filesAdded", totals.files_added},
            {"sessionCount", totals.sessions},
            {"secondsActive", totals.seconds_active}};
}

json changeable_json(const SessionView& session) {
    json settings = json::object();
    visit_session_settings(
        [&]<typename Value>(const SessionSetting& setting, auto, Value SessionView::*member) {
            if constexpr (std::is_same_v<Value, std::uint64_t>)
                settings[setting.rpc_name] = session.*member / 1000;
            else
                settings[setting.rpc_name] = session.*member;
        });
    return settings;
}

template <typename Value>
void read_setting(const json& arguments, const SessionSetting& setting, std::optional<Value>& value) {
    const char* const name = setting.rpc_name;
    if constexpr (std::is_same_v<Value, bool>) {
        value = flag_argument(arguments, name);
    } else if constexpr (std::is_same_v<Value, int>) {
        value = number_argument(arguments, name, setting.min, setting.max);
    } else if constexpr (std::is_same_v<Value, std::uint64_t>) {
        value = rate_argument(arguments, name);
    } else if constexpr (std::is_same_v<Value, double>) {
        value = real_argument(arguments, name);
        if (value && *value < 0) throw Error(ExitCode::kUsage, name, "must not be negative");
    } else {
        value = text_argument(arguments, name);
        if (value && !std::filesystem::path(*value).is_absolute())
            throw Error(ExitCode::kUsage, name, "must be an absolute path");
    }
}

/// What Transmission has and we do not, at the value that says so: clients ask for it when they connect.
json absent_features() {
    return {{"anti-brute-force-enabled", false},
            {"blocklist-enabled", false},
            {"blocklist-size", 0},
            {"blocklist-url", ""},
            {"cache-size-mb", 0},
            {"default-trackers", ""},
            {"download-queue-enabled", false},
            {"download-queue-size", 0},
            {"incomplete-dir", ""},
            {"incomplete-dir-enabled", false},
            {"peer-port-random-on-start", false},
            {"queue-stalled-enabled", false},
            {"queue-stalled-minutes", 0},
            {"seed-queue-enabled", false},
            {"seed-queue-size", 0},
            {"script-torrent-added-enabled", false},
            {"script-torrent-added-filename", ""},
            {"script-torrent-done-seeding-enabled", false},
            {"script-torrent-done-seeding-filename", ""},
            {"sequential-download", false}};
}

/// The settings that the RPC can only read.
json fixed_json(const SessionView& session) {
    json all = absent_features();
    all.update({{"config-dir", session.state_folder},
                {"dht-enabled", session.dht},
                {"encryption", session.encryption},
                {"lpd-enabled", session.lsd},
                {"network-options", session.network_options},
                {"peer-port", session.peer_port},
                {"pex-enabled", session.pex},
                {"preferred-transports", session.utp ? json{"tcp", "utp"} : json::array({"tcp"})},
                {"rename-partial-files", false},
                {"rpc-version", kRpcVersion},
                {"rpc-version-minimum", kRpcVersionMinimum},
                {"rpc-version-semver", kRpcSemver},
                {"script-torrent-done-enabled", !session.done_hook.empty()},
                {"script-torrent-done-filename", session.done_hook},
                {"shoal-version", version()},
                {"tcp-enabled", true},
                {"trash-original-torrent-files", session.trash_originals},
                {"units", units()},
                {"port-forwarding-enabled", session.map_ports},
                {"utp-enabled", session.utp},
                // Clients refuse old versions of Transmission. This is the first with our RPC version.
                {"version", fmt::format("4.1.0 (shoal {})", version())}});
    return all;
}

/// Transmission ignores the first kind, which is read-only. The second only tunes what shoal does without,
/// and Flood sends one of those with every change.
bool is_ignored(std::string_view setting) {
    constexpr auto kStarts = std::to_array<std::string_view>(
        {"blocklist-size", "config-dir", "rpc-version", "tcp-enabled", "units", "version", "cache-size-mb",
         "queue-stalled-", "seed-queue-"});
    return std::ranges::any_of(kStarts, [&](std::string_view start) { return setting.starts_with(start); });
}

/// Settings that only the configuration may choose: whoever may use the RPC must not be able to run programs
/// or to open the daemon to others. Asking for what is so already is fine: clients send back whole forms.
void refuse_changes_of_config(const json& current, const json& arguments) {
    for (const auto& [name, value] : arguments.items()) {
        const auto found = current.find(name);
        if (found == current.end() || *found == value || is_ignored(name)) continue;
        if (found->is_boolean() && flag_argument(arguments, name) == found->get<bool>()) continue;
        throw Error(ExitCode::kUsage, name, "cannot be changed by RPC",
                    "set it in the daemon's configuration, if it is there");
    }
}

json session_get(Engine& engine, const json& arguments) {
    const SessionView session = engine.session();
    json all = fixed_json(session);
    all.update(changeable_json(session));
    // Not for session_set(), to which a client may send back the id of an earlier process.
    all["session-id"] = session.rpc_session_id;
    std::error_code unknown;  // which gives -1, as in Transmission
    all["download-dir-free-space"] =
        static_cast<std::int64_t>(std::filesystem::space(session.download_folder, unknown).available);
    all["shoal-fleet"] = session.fleet_fingerprints();
    const auto fields = texts_argument(arguments, "fields");
    if (!fields) return all;
    json some = json::object();
    for (const std::string& name : *fields)
        if (const auto found = all.find(name); found != all.end()) some[name] = *found;
    return some;
}

json session_set(Engine& engine, const json& arguments) {
    refuse_changes_of_config(fixed_json(engine.session()), arguments);
    SessionChange change;
    visit_session_settings([&](const SessionSetting& setting, auto member, auto) {
        read_setting(arguments, setting, change.*member);
    });
    engine.change_session(change);
    return {};
}

json session_stats(Engine& engine, const json&) {
    const SessionStats stats = engine.stats();
    return {{"activeTorrentCount", stats.active},
            {"downloadSpeed", stats.rate_down},
            {"pausedTorrentCount", stats.paused},
            {"torrentCount", stats.torrents},
            {"uploadSpeed", stats.rate_up},
            {"shoal-networks", stats.cards},
            {"shoal-zone", stats.zone.zone},
            {"cumulative-stats", totals_json(stats.cumulative)},
            {"current-stats", totals_json(stats.current)}};
}

json session_close(Engine& engine, const json&) {
    engine.close();
    return {};
}

json free_space(Engine&, const json& arguments) {
    const auto path = text_argument(arguments, "path");
    if (!path || !std::filesystem::path(*path).is_absolute())
        throw Error(ExitCode::kUsage, "path", "must be an absolute path");
    std::error_code error;
    const auto space = std::filesystem::space(*path, error);
    if (error) throw file_error(*path, error.value());
    return {{"path", *path}, {"size-bytes", space.available}, {"total_size", space.capacity}};
}

}  // namespace

void add_session_methods(MethodTable& table) {
    table.insert({{"session-get", session_get},
                  {"session-set", session_set},
                  {"session-stats", session_stats},
                  {"session-close", session_close},
                  {"free-space", free_space}});
}

}  // namespace shoal::daemon
