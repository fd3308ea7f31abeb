#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>
#include <nlohmann/json.hpp>
#include <string_view>
#include <type_traits>
#include <utility>

#include "client/daemon/api/session_change.hpp"
#include "client/daemon/state/state_store.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/bit_field.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/text.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

constexpr int kVersion = 1;

/// What a stored value may be. JSON alone would round a number that is out of range, cut it, or let it wrap.
struct Rule {
    bool optional = false;  ///< older versions did not store it
    bool bytes = false;     ///< a string that need not be UTF-8, such as a file name
    std::int64_t min = 0;
    std::int64_t max = std::int64_t{1} << 60;  ///< sums of a few stay within 64 bits
};
constexpr Rule kOptional{.optional = true};
constexpr Rule kRawBytes{.bytes = true};
constexpr Rule kOptionalRawBytes{.optional = true, .bytes = true};

// These three list the fields for a Writer or a Reader.

template <typename Settings, typename Field>
void settings_fields(Settings& settings, const Field& field) {
    field("limited_down", settings.limited_down);
    field("limited_up", settings.limited_up);
    field("limit_down", settings.limit_down);
    field("limit_up", settings.limit_up);
    field("honors_session_limits", settings.honors_session_limits);
    field("peer_limit", settings.peer_limit, {.max = kMostPeers});
    field("ratio_source", settings.ratio_source, {.max = 2});
    field("ratio_limit", settings.ratio_limit);
    field("idle_source", settings.idle_source, {.max = 2});
    field("idle_minutes", settings.idle_minutes, {.max = kMostMinutes});
    field("priority", settings.priority, {.optional = true, .min = -1, .max = 1});
    field("labels", settings.labels);
}

template <typename Record, typename Field>
void torrent_fields(Record& record, TorrentRecord::Stored& state, const Field& field) {
    field("hash", record.hash);
    field("magnet", record.magnet);
    field("name", record.name, kRawBytes);
    field("folder", record.folder, kRawBytes);
    field("made_folder", record.made_folder, kOptionalRawBytes);
    field("moving_to", record.moving_to, kOptionalRawBytes);
    field("reuse", record.reuse, kOptionalRawBytes);
    field("watched", record.watched, kOptionalRawBytes);
    field("started", record.started);
    field("staged", state.staged);
    field("replaces", state.replaces, kOptional);
    field("repairs", state.repairs, kOptional);
    field("keep_old", record.keep_old, kOptional);
    field("removing", record.removing, kOptional);
    field("foreign", state.foreign, kOptional);
    field("displaced", state.displaced, kOptional);
    field("goal_met", record.goal_met);
    field("hook_owed", record.hook_owed, kOptional);
    field("uploaded", record.uploaded);
    field("downloaded", record.downloaded);
    field("corrupt", record.corrupt);
    field("added_at", record.added_at);
    field("done_at", record.done_at);
    field("active_at", record.active_at);
    field("seconds_downloading", record.seconds_downloading);
    field("seconds_seeding", record.seconds_seeding);
    field("trackers", record.trackers);
    field("file_choices", record.file_choices);
    field("placed", state.placed, kOptional);
}

template <typename Record, typename Field>
void session_fields(Record& record, const Field& field) {
    field("next_number", record.next_number, {.max = kMaxTorrentNumber});
    field("boot", record.boot, kOptional);
    field("alive_at", record.alive_at, kOptional);
    field("uploaded", record.totals.uploaded);
    field("downloaded", record.totals.downloaded);
    field("files_added", record.totals.files_added);
    field("sessions", record.totals.sessions);
    field("seconds_active", record.totals.seconds_active);
}

Error damaged(std::string_view what, std::string_view why) {
    return {ExitCode::kFailed, fmt::format("'{}'", what), why};
}

std::string decoded(const json& value, std::string_view name) {
    auto bytes = decode_base64(value.get<std::string>());
    if (!bytes) throw damaged(name, "is not base64");
    return std::move(*bytes);
}

/// File names are bytes, JSON is UTF-8: what is not is written in base64 beside a mark.
json bytes_json(const std::string& text) {
    const bool ascii = std::all_of(text.begin(), text.end(), [](char c) { return (c & 0x80) == 0; });
    const bool clean = ascii || dump_json(json(text)).find("\xef\xbf\xbd") == std::string::npos;
    return clean ? json(text) : json{{"base64", encode_base64(text)}};
}

struct Writer {
    json& to;

    template <typename Value>
    void operator()(const char* name, const Value& value, const Rule& rule = {}) const {
        if constexpr (std::is_same_v<Value, std::string>)
            to.emplace(name, rule.bytes ? bytes_json(value) : json(value));
        else
            to.emplace(name, value);
    }
};

bool is_in_range(const json& value, const Rule& rule) {
    if (!value.is_number_integer()) return false;
    if (value.is_number_unsigned() && std::cmp_greater(value.get<std::uint64_t>(), rule.max)) return false;
    return value.get<std::int64_t>() >= rule.min;
}

struct Reader {
    const json& from;

    template <typename Value>
    void operator()(const char* name, Value& value, const Rule& rule = {}) const {
        if (rule.optional && !from.contains(name)) return;
        const json& stored = from.at(name);
        if constexpr (std::is_same_v<Value, std::string>) {
            value =
                rule.bytes && stored.is_object() ? decoded(stored.at("base64"), name) : stored.get<Value>();
        } else if constexpr (std::is_same_v<Value, double>) {
            if (!std::isfinite(stored.get<double>()) || stored < 0)
                throw damaged(name, "is not a valid ratio");
        } else if constexpr (std::is_same_v<Value, std::vector<std::int8_t>>) {
            for (const json& choice : stored)
                if (!is_in_range(choice, {.min = -2, .max = 1}))
                    throw damaged(name, "contains an invalid priority");
        } else if constexpr (std::is_scalar_v<Value> && !std::is_same_v<Value, bool>) {
            if (!is_in_range(stored, rule))
                throw damaged(name, fmt::format("is not an integer from {} to {}", rule.min, rule.max));
        }
        if constexpr (!std::is_same_v<Value, std::string>) value = stored.get<Value>();
    }

    [[nodiscard]] Reader object(const char* name) const {
        if (!from.at(name).is_object()) throw damaged(name, "is not an object");
        return {from.at(name)};
    }
};

/// A path that is relative to the daemon's own directory would be somewhere else every time.
void require_absolute(const char* name, const std::string& path) {
    if (!std::filesystem::path(path).is_absolute()) throw damaged(name, "is not an absolute path");
}

std::vector<bool> have_from(const Reader& read) {
    std::uint64_t pieces = 0;
    read("pieces", pieces, {.max = std::numeric_limits<std::int32_t>::max()});
    const std::string bits = decoded(read.from.at("have"), "have");
    if (bits.size() != (pieces + 7) / 8)
        throw damaged("have", fmt::format("does not match the torrent's {} pieces", pieces));
    return unpack_bits(bits, pieces);
}

/// `read`, with every kind of damage as one error.
template <typename Read>
auto read_json(const std::string& text, Read read) {
    try {
        const json document = parse_json(text);
        if (document.at("version") != kVersion)
            throw Error(ExitCode::kFailed, "state", "written by a newer version of this program");
        return read(document);
    } catch (const json::exception& error) {
        throw Error(ExitCode::kFailed, "state", error.what());
    }
}

std::string record_text(json& document) {
    document.emplace("version", kVersion);
    return dump_json(document, 1) + "\n";
}

}  // namespace

std::string write_record(const TorrentRecord& record) {
    json document;
    const Writer write{document};
    TorrentRecord::Stored state = record.stored();
    torrent_fields(record, state, write);
    settings_fields(record.settings, Writer{document["settings"]});
    if (!record.role_missing) write("role", record.role);
    if (record.first) write("first", true);
    if (!record.hard_links) write("hard_links", false);
    // In hex: JSON's numbers would be rounded by others who write this.
    write("content_mark", fmt::format("{:x}", record.content_mark));
    if (record.content_ctime > 0) write("content_ctime", fmt::format("{:x}", record.content_ctime));
    write("pieces", record.have.size());
    write("have", encode_base64(pack_bits(record.have)));
    write("swarm_state", encode_base64(record.swarm_state));
    if (!record.staged_files.empty()) write("staged_files", encode_base64(record.staged_files));
    return record_text(document);
}

TorrentRecord read_record(const std::string& text) {
    return read_json(text, [](const json& document) {
        const Reader read{document};
        TorrentRecord record;
        TorrentRecord::Stored state;
        torrent_fields(record, state, read);
        record.restore(state);
        if (record.hash.size() != 40 ||
            record.hash.find_first_not_of("0123456789abcdef") != std::string::npos)
            throw damaged("hash", "is not 40 hex digits");  // it names a directory
        require_absolute("folder", record.folder);
        if (!record.made_folder.empty()) require_absolute("made_folder", record.made_folder);
        if (!record.moving_to.empty()) require_absolute("moving_to", record.moving_to);
        if (!record.reuse.empty()) require_absolute("reuse", record.reuse);
        settings_fields(record.settings, read.object("settings"));
        record.role_missing = !document.contains("role");
        read("role", record.role, {.optional = true, .max = 2});
        read("first", record.first, kOptional);
        read("hard_links", record.hard_links, kOptional);
        const auto hexadecimal = [&](const char* name) {
            const auto number = parse_number<std::uint64_t>(document.value(name, "0"), 16);
            if (!number) throw damaged(name, "is not a hexadecimal number");
            return *number;
        };
        record.content_mark = hexadecimal("content_mark");
        record.content_ctime = static_cast<std::int64_t>(hexadecimal("content_ctime"));
        record.have = have_from(read);
        record.swarm_state = decoded(document.at("swarm_state"), "swarm_state");
        if (document.contains("staged_files"))
            record.staged_files = decoded(document.at("staged_files"), "staged_files");
        return record;
    });
}

std::string write_record(const SessionRecord& record) {
    json document;
    session_fields(record, Writer{document});
    json& changes = document["changes"] = json::object();
    visit_session_settings([&](const SessionSetting& setting, auto member, auto) {
        if (record.changes.*member) changes[setting.key] = *(record.changes.*member);
    });
    return record_text(document);
}

SessionRecord read_session_record(const std::string& text) {
    return read_json(text, [](const json& document) {
        const Reader read{document};
        SessionRecord record;
        session_fields(record, read);
        const Reader changes = read.object("changes");
        visit_session_settings([&](const SessionSetting& setting, auto member, auto) {
            if (!changes.from.contains(setting.key)) return;
            const Rule range{.min = setting.min, .max = setting.max};
            changes(setting.key, (record.changes.*member).emplace(), setting.max == 0 ? kRawBytes : range);
        });
        if (const auto& folder = record.changes.download_folder) require_absolute("download_folder", *folder);
        return record;
    });
}

}  // namespace shoal::daemon
