#include "client/output/channel_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ranges>

#include "channel/rollout_record.hpp"
#include "client/output/channel_cells.hpp"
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
    nlohmann::ordered_json out{
        {"name", root.name},
        {"version", root.version},
        {"file", file.string()},
        {"root_keys", names_of(root.root_keys)},
        {"threshold", root.threshold},
        {"publishers", names_of(root.publish_keys)},
        {"head_keys", names_of(root.head_keys)},
        {"trackers", root.trackers},
        {"magnets", magnets_of(root)},
        {"hosts", root.hosts | std::views::transform([](const channel::HostRule& rule) {
                      return json{{"label", rule.label}, {"files", rule.files}};
                  }) | std::ranges::to<json::array_t>()},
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

/// What an operator wants to know beside the numbers.
std::string remark(const json& channel) {
    std::string why = channel.at("why");
    if (why.empty()) why = channel.at("trackerTrouble");
    if (why.empty() && channel.at("stale").get<bool>())
        why = "stale: the head has expired; run 'shoal channel renew'";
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
    for (const channel::HostRule& rule : root.hosts)
        fmt::print("hosts      {}{}{}\n", rule.label, rule.files.empty() ? "" : "=",
                   fmt::join(rule.files, ","));
    fmt::print("keep       {}\n", count_of(static_cast<std::uint64_t>(root.keep), "release"));
    fmt::print("expires    {}; a release is valid for {}\n", utc(root.expires),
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
    fmt::print("expires   {}{}\n", utc(head.expires), stale ? " (stale: expired and not renewed)" : "");
}

void print_channel_log(const json& log) {
    for (const json& entry : log.at("events"))
        fmt::print("{}  {}  {}\n", utc(entry.value("at", std::int64_t{0})), text_cell(entry, "from"),
                   text_cell(entry, "what"));
    for (const json& entry : log.value("rollouts", json::array())) {
        const channel::RolloutRecord record = channel::read_rollout(entry);
        fmt::print("\n{}  {} of release {} by {}\n  {}\n", utc(static_cast<std::int64_t>(record.began_at)),
                   printable(record.action), record.release, printable(record.user),
                   fmt::join(channel::describe_rollout(record), "\n  "));
    }
}

void print_following(const remote::Replies<json>& replies, bool as_json) {
    json all = json::array();
    for (const auto& [host, one] : replies.answers) {
        all.push_back(with_host(one, host));
        if (as_json) continue;
        const std::string prefix = host_prefix(host);
        fmt::print("{}following {} in {}\n", prefix, text_cell(one, "name"), text_cell(one, "folder"));
        if (const auto files = one.value("files", std::vector<std::string>()); !files.empty())
            fmt::print("{}  files: {}\n", prefix, printable(fmt::format("{}", fmt::join(files, " "))));
        if (one.value("pinned", false))
            fmt::print("{}  pinned, until it follows {}@latest\n", prefix, text_cell(one, "name"));
        for (const auto& [key, title] :
             {std::pair("check", "check"), std::pair("onSwitch", "on-switch"), std::pair("health", "health"),
              std::pair("previousFolder", "earlier releases stay in")})
            if (const std::string value = text_cell(one, key); !value.empty())
                fmt::print("{}  {}: {}\n", prefix, title, value);
    }
    if (as_json) print_json(all);
}

void print_followed(const remote::Replies<json>& replies, bool as_json) {
    Table table({host_column(),
                 {"CHANNEL", Table::kLeft, 12},
                 {"CURRENT", Table::kRight},
                 {"NEWEST", Table::kRight},
                 {"STATE"},
                 {"FOLDER", Table::kLeft, 12, 1},
                 {"LABELS", Table::kLeft, 6, 2, true},
                 {"CHECK", Table::kLeft, 10, 0, true},
                 {"ON-SWITCH", Table::kLeft, 10, 0, true},
                 {"HEALTH", Table::kLeft, 10, 0, true},
                 wrapped_column("WHY")});
    json all = json::array();
    for (const auto& [host, channels] : replies.answers) {
        for (const json& one : channels) {
            std::string state = one.at("state");
            if (state == "fetching")
                state += fmt::format(" {:.1f}%", std::floor(1000 * one.at("progress").get<double>()) / 10);
            table.add({host, text_cell(one, "name"), release_cell(one, "current"),
                       release_cell(one, "newest"), state, text_cell(one, "folder"), labels_cell(one),
                       text_cell(one, "check"), text_cell(one, "onSwitch"), text_cell(one, "health"),
                       printable(remark(one))});
            all.push_back(with_host(one, host));
        }
    }
    if (as_json) return print_json(all);
    if (all.empty()) return fmt::print("no channels; 'shoal follow FILE.channel --to DIR' follows one\n");
    print_table(table);
}

}  // namespace shoal::client
