#include "client/channels/follow/follow_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "channel/release.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::daemon {
namespace {

using channel::ReleaseName;
using nlohmann::json;

constexpr int kVersion = 1;

Error damaged(std::string_view what) {
    return {ExitCode::kFailed, what, "has an invalid value"};
}

std::string bytes_of(const json& from, const char* name) {
    auto bytes = decode_base64(from.at(name).get<std::string>());
    if (!bytes) throw damaged(name);
    return std::move(*bytes);
}

json name_json(const ReleaseName& name) {
    return {{"number", name.number}, {"digest", encode_base64(channel::view(name.digest))}};
}

ReleaseName name_from(const json& from) {
    ReleaseName name;
    name.number = from.at("number").get<std::int64_t>();
    const std::string digest = bytes_of(from, "digest");
    if (digest.size() != name.digest.size() || name.number < 1) throw damaged("digest");
    std::transform(digest.begin(), digest.end(), name.digest.begin(),
                   [](char c) { return static_cast<std::uint8_t>(c); });
    return name;
}

}  // namespace

// Names of content are a publisher's words, and any bytes.
json release_json(const LocalRelease& release) {
    json out{{"name", name_json(release.name)},     {"hash", release.hash},
             {"publisher", release.publisher},      {"folder", release.folder},
             {"root", encode_base64(release.root)}, {"single_file", release.single_file},
             {"complete", release.complete},        {"healthy", release.healthy},
             {"used_at", release.used_at},          {"adopted", release.adopted}};
    if (!release.files.empty()) out["files"] = release.files;
    if (release.superseded) out["superseded"] = true;
    if (release.signed_bytes.empty()) return out;
    out["signed"] = encode_base64(release.signed_bytes);
    out["signature"] = encode_base64(release.signature);
    return out;
}

LocalRelease release_from(const json& from) {
    LocalRelease release;
    release.name = name_from(from.at("name"));
    release.hash = from.at("hash").get<std::string>();
    release.publisher = from.value("publisher", std::string());  // older ones lack it
    release.folder = from.at("folder").get<std::string>();
    release.root = bytes_of(from, "root");
    release.single_file = from.at("single_file").get<bool>();
    release.complete = from.at("complete").get<bool>();
    release.healthy = from.at("healthy").get<bool>();
    release.adopted = from.value("adopted", false);  // older ones lack it
    release.files = from.value("files", std::vector<std::string>());
    release.superseded = from.value("superseded", false);
    release.used_at = from.at("used_at").get<std::int64_t>();
    if (from.contains("signed")) {
        release.signed_bytes = bytes_of(from, "signed");
        release.signature = bytes_of(from, "signature");
        if (sha256(release.signed_bytes) != release.name.digest) throw damaged("signed");
        release.previous = channel::read_release(release.signed_bytes, "a release").previous;
    }
    // It is deleted one day: it must be one below the channel's.
    if (release.folder.empty() || release.folder.contains('/') || release.folder.front() == '.')
        throw damaged("folder");
    return release;
}

std::vector<std::string> FollowRecord::all_labels() const {
    std::vector<std::string> all = labels;
    for (const std::string& label : host_labels)
        if (!std::ranges::contains(all, label)) all.push_back(label);
    return all;
}

FollowRecord FollowRecord::settings() const {
    FollowRecord record;
    record.root = root;
    record.folder = folder;
    record.placement = placement;
    record.labels = labels;
    record.files = files;
    record.pinned = pinned;
    record.assigned = assigned;
    return record;
}

std::string write_record(const FollowRecord& record) {
    json releases = json::array();
    for (const LocalRelease& release : record.releases.all()) releases.push_back(release_json(release));
    const json out{{"version", kVersion},
                   {"root", encode_base64(record.root)},
                   {"folder", encode_base64(record.folder)},
                   {"exchange", record.placement == Placement::kExchange},
                   {"copy", record.placement == Placement::kCopy},
                   {"labels", record.labels},
                   {"files", record.files},
                   {"pinned", record.pinned ? name_json(*record.pinned) : json()},
                   {"assigned", record.assigned},
                   {"ratchet", encode_base64(record.ratchet)},
                   {"head", encode_base64(record.head)},
                   {"releases", std::move(releases)},
                   {"told", record.told ? name_json(*record.told) : json()},
                   {"told_ended", record.told_ended},
                   {"told_failed", record.told_failed},
                   {"given_up", record.given_up},
                   {"failed_switches", record.failed_switches},
                   {"failure", record.failure}};
    return dump_json(out, 1) + "\n";
}

FollowRecord read_follow_record(const std::string& text) {
    try {
        const json from = parse_json(text);
        if (from.at("version") != kVersion) throw damaged("version");
        FollowRecord record;
        record.root = bytes_of(from, "root");
        record.folder = bytes_of(from, "folder");
        if (!std::filesystem::path(record.folder).is_absolute()) throw damaged("folder");
        if (from.value("exchange", false)) record.placement = Placement::kExchange;  // older ones lack it
        if (from.value("copy", false)) record.placement = Placement::kCopy;
        record.labels = from.at("labels").get<std::vector<std::string>>();
        record.files = from.value("files", std::vector<std::string>());
        if (const json pinned = from.value("pinned", json()); !pinned.is_null())
            record.pinned = name_from(pinned);
        record.assigned = from.value("assigned", false);
        record.ratchet = bytes_of(from, "ratchet");
        record.head = bytes_of(from, "head");
        for (const json& release : from.at("releases")) record.releases.add(release_from(release));
        if (!from.at("told").is_null()) record.told = name_from(from.at("told"));
        record.told_ended = from.at("told_ended").get<bool>();
        record.told_failed = from.value("told_failed", false);
        record.given_up = from.at("given_up").get<std::int64_t>();
        record.failure = from.at("failure").get<std::string>();
        record.failed_switches = from.value("failed_switches", std::set<std::int64_t>());
        return record;
    } catch (const json::exception& failure) {
        throw Error(ExitCode::kFailed, "the record of a channel", failure.what());
    }
}

}  // namespace shoal::daemon
