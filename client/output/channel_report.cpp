#include "client/output/channel_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "client/channels/rollout_waves.hpp"
#include "client/output/print.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using channel::PublicKey;
using channel::Root;
using channel::RootDraft;
using nlohmann::json;

std::vector<std::string> names_of(const std::vector<PublicKey>& keys) {
    std::vector<std::string> names;
    for (const PublicKey& key : keys) names.push_back(channel::key_name(key.id));
    return names;
}

/// One for each key that signs heads.
std::vector<std::string> magnets_of(const Root& root) {
    std::vector<std::string> magnets;
    for (const PublicKey& key : root.head_keys) magnets.push_back(channel::magnet_of(key.key, root.name));
    return magnets;
}

void print_root_json(const RootDraft& draft, const fs::path& file) {
    const Root& root = draft.root();
    nlohmann::ordered_json out{{"name", root.name},
                               {"version", root.version},
                               {"file", file.string()},
                               {"root_keys", names_of(root.root_keys)},
                               {"threshold", root.threshold},
                               {"publishers", names_of(root.publish_keys)},
                               {"head_keys", names_of(root.head_keys)},
                               {"trackers", root.trackers},
                               {"magnets", magnets_of(root)},
                               {"keep", root.keep},
                               {"head_lifetime", root.lifetime},
                               {"expires", root.expires},
                               {"complete", draft.complete()},
                               {"signatures", nlohmann::json::array()}};
    for (const RootDraft::Signers& signers : draft.signers())
        out["signatures"].push_back({{"root", signers.version},
                                     {"there", signers.there},
                                     {"needed", signers.needed},
                                     {"others", names_of(signers.others)}});
    print_json(out);
}

/// Who may do what, by keys: those with both roles are publishers.
void print_roles(const Root& root) {
    const auto print_keys = [](const char* role, const std::vector<PublicKey>& keys,
                               const std::vector<PublicKey>& others, bool both, const char* remark) {
        std::vector<PublicKey> some;
        std::copy_if(keys.begin(), keys.end(), std::back_inserter(some),
                     [&](const PublicKey& key) { return channel::holds_key(others, key.key) == both; });
        if (!some.empty()) fmt::print("{:<10} {}{}\n", role, fmt::join(names_of(some), " "), remark);
    };
    print_keys("publisher", root.publish_keys, root.head_keys, true, "");
    print_keys("releases", root.publish_keys, root.head_keys, false, " (may only sign them)");
    print_keys("heads", root.head_keys, root.publish_keys, false, " (may only roll out and back)");
}

std::string text_of(const json& from, const char* name) {
    return printable(from.value(name, std::string()));
}

std::string number_text(const json& from, const char* name) {
    const std::int64_t number = from.value(name, std::int64_t{0});
    return number == 0 ? "-" : std::to_string(number);
}

std::string ago(std::int64_t at, std::int64_t now) {
    return format_duration(std::chrono::seconds(std::max<std::int64_t>(0, now - at)));
}

bool is_silent(const json& host, std::int64_t now) {
    return host.value("seen_at", std::int64_t{0}) + kSilentHost < now;
}

std::string state_text(const json& host, std::int64_t now) {
    if (!is_silent(host, now)) return text_of(host, "state");
    return "silent " + ago(host.value("seen_at", std::int64_t{0}), now);
}

bool needs_attention(const json& host, std::int64_t now) {
    return host.value("state", "") != "healthy" || is_silent(host, now) || !text_of(host, "why").empty();
}

Table host_table(const json& hosts, std::int64_t now, bool only_behind) {
    Table table({host_column(),
                 {"CURRENT", Table::kRight},
                 {"STATE"},
                 {"SINCE", Table::kRight, 0, 1},
                 {"LABELS", Table::kLeft, 6, 2},
                 {"WHY", Table::kLeft, 12}});
    for (const json& host : hosts) {
        if (only_behind && !needs_attention(host, now)) continue;
        std::string labels;
        for (const json& label : host.value("labels", json::array()))
            labels += (labels.empty() ? "" : ",") + printable(label.get<std::string>());
        table.add({text_of(host, "name"), number_text(host, "current"), state_text(host, now),
                   ago(host.value("since", now), now), labels, text_of(host, "why")});
    }
    return table;
}

/// @param users  hosts by the release that they use
Table release_table(const json& status, std::map<std::int64_t, std::size_t> users) {
    Table releases({{"RELEASE", Table::kRight},
                    {"HOSTS", Table::kRight},
                    {"SIZE", Table::kRight, 0, 1},
                    {"PUBLISHED"},
                    {"NOTE", Table::kLeft, 8}});
    for (const json& release : status.value("releases", json::array())) {
        const std::int64_t number = release.value("number", std::int64_t{0});
        const std::int64_t published_at = release.value("published_at", std::int64_t{0});
        releases.add({std::to_string(number), std::to_string(users[number]),
                      format_size(release.value("size", std::uint64_t{0})),
                      published_at == 0 ? "waits for a rollout" : utc(published_at),
                      text_of(release, "note")});
    }
    return releases;
}

/// What an operator wants to know beside the numbers.
std::string remark(const json& channel) {
    std::string why = channel.at("why");
    if (why.empty()) why = channel.at("trackerTrouble");
    if (why.empty() && channel.at("stale").get<bool>()) why = "stale: nobody has vouched for it since";
    return why;
}

}  // namespace

void print_root(const RootDraft& draft, const fs::path& file, bool as_json) {
    if (as_json) return print_root_json(draft, file);
    const Root& root = draft.root();
    fmt::print("channel    {}, root {}\n", root.name, root.version);
    fmt::print("root keys  {} ({} must sign)\n", fmt::join(names_of(root.root_keys), " "), root.threshold);
    print_roles(root);
    fmt::print("tracker    {}\n", fmt::join(root.trackers, " "));
    fmt::print("magnet     {}\n", fmt::join(magnets_of(root), "\n           "));
    fmt::print("keep       {}\n", count_of(static_cast<std::uint64_t>(root.keep), "release"));
    fmt::print("expires    {}; each head after {}\n", utc(root.expires),
               format_duration(std::chrono::seconds(root.lifetime)));
    fmt::print("file       {}\n", file.string());
    if (draft.complete()) return;
    for (const RootDraft::Signers& signers : draft.signers()) {
        fmt::print("signed     {} of {} signatures", signers.there, signers.needed);
        if (signers.version != root.version) fmt::print(" by root {}'s keys", signers.version);
        if (!signers.others.empty()) fmt::print("; not yet by {}", fmt::join(names_of(signers.others), " "));
        fmt::print("\n");
    }
    fmt::print("next       shoal channel sign {} --root KEY.key\n", file.string());
}

void print_latest(const channel::Publication& publication, std::int64_t now, bool as_json) {
    const channel::Release& release = publication.release.release;
    const channel::Head& head = publication.head.head;
    const bool stale = head.expires <= now;
    if (as_json) {
        const auto digits = [](const auto& hash) {
            return hash ? nlohmann::ordered_json(hex(channel::view(*hash))) : nlohmann::ordered_json();
        };
        const nlohmann::ordered_json out{{"channel", release.channel},
                                         {"sequence", head.sequence},
                                         {"release", release.number},
                                         {"info_hash", digits(release.info_hash_v1)},
                                         {"info_hash_v2", digits(release.info_hash_v2)},
                                         {"bytes", release.size},
                                         {"note", release.note},
                                         {"expires", head.expires},
                                         {"stale", stale}};
        return print_json(out);
    }
    fmt::print("release   {}\n", release.number);
    fmt::print("size      {}\n", format_size(static_cast<std::uint64_t>(release.size)));
    if (!release.note.empty()) fmt::print("note      {}\n", release.note);
    fmt::print("expires   {}{}\n", utc(head.expires),
               stale ? " (stale: its publisher has said nothing since)" : "");
}

void print_channel_status(const std::string& name, const json& status, const json& hosts, std::int64_t now) {
    const std::size_t width = terminal_width();
    if (!status.contains("release") || status["release"].is_null()) {
        fmt::print("{} has no current release; {} it\n", name, count_of(hosts.size(), "host") + " follow");
        if (!status.value("releases", json::array()).empty())
            fmt::print("'shoal rollout' makes one of these the current one:\n{}",
                       release_table(status, {}).text(width));
        return;
    }
    const std::int64_t newest = status["release"].value("number", std::int64_t{0});
    std::map<std::int64_t, std::size_t> users;
    std::size_t healthy = 0;
    for (const json& host : hosts) {
        ++users[host.value("current", std::int64_t{0})];
        const bool there =
            host.value("state", "") == "healthy" && host.value("newest", std::int64_t{0}) == newest;
        healthy += there && !is_silent(host, now) ? 1U : 0U;
    }
    fmt::print("{} release {}, sequence {}: {} of {} healthy\n", name, newest,
               status.value("sequence", std::int64_t{0}), healthy, count_of(hosts.size(), "host"));
    if (const json& wave = status["wave"]; wave.is_object()) {
        std::string who = fmt::format("{:g} %", 100 * wave.value("share", 0.0));
        for (const json& label : wave.value("labels", json::array()))
            who += " and label " + printable(label.get<std::string>());
        const std::string others =
            wave["others"].is_object() ? number_text(wave["others"], "number") : "none";
        fmt::print("it is for {} of them; the others stay with {}\n", who, others);
    }
    fmt::print("{}", release_table(status, std::move(users)).text(width));
    if (healthy != hosts.size() ||
        std::any_of(hosts.begin(), hosts.end(), [&](const json& host) { return needs_attention(host, now); }))
        fmt::print("\n{}", host_table(hosts, now, true).text(width));
}

void print_channel_hosts(const std::string& name, const json& hosts, std::int64_t now) {
    if (hosts.empty()) return fmt::print("no host follows {}\n", name);
    print_table(host_table(hosts, now, false));
}

void print_channel_log(const json& log) {
    for (const json& entry : log.at("events"))
        fmt::print("{}  {}  {}\n", utc(entry.value("at", std::int64_t{0})), text_of(entry, "from"),
                   text_of(entry, "what"));
}

void print_followed(const remote::Replies<json>& replies, bool as_json) {
    Table table({host_column(),
                 {"CHANNEL", Table::kLeft, 12},
                 {"CURRENT", Table::kRight},
                 {"NEWEST", Table::kRight},
                 {"STATE"},
                 {"FOLDER", Table::kLeft, 12, 1},
                 {"WHY", Table::kLeft, 12}});
    json all = json::array();
    for (const auto& [host, channels] : replies.answers) {
        for (const json& one : channels) {
            std::string state = one.at("state");
            if (state == "fetching") state += fmt::format(" {:.0f}%", 100 * one.at("progress").get<double>());
            table.add({host, text_of(one, "name"), number_text(one, "current"), number_text(one, "newest"),
                       state, text_of(one, "folder"), printable(remark(one))});
            all.push_back(with_host(one, host));
        }
    }
    if (as_json) return print_json(all);
    if (all.empty()) return fmt::print("no channels; 'shoal follow FILE.channel --to DIR' follows one\n");
    print_table(table);
}

}  // namespace shoal::client
