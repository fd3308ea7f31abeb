#include "client/commands/channel_status.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "client/channels/channel_trackers.hpp"
#include "client/channels/rollout_waves.hpp"
#include "client/channels/tracker_json.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/remote/table.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;
using remote::Table;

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
    Table table({{"HOST", Table::Align::kLeft, 8},
                 {"CURRENT", Table::Align::kRight},
                 {"STATE"},
                 {"SINCE", Table::Align::kRight, 0, 1},
                 {"LABELS", Table::Align::kLeft, 6, 2},
                 {"WHY", Table::Align::kLeft, 12}});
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
    Table releases({{"RELEASE", Table::Align::kRight},
                    {"HOSTS", Table::Align::kRight},
                    {"SIZE", Table::Align::kRight, 0, 1},
                    {"PUBLISHED"},
                    {"NOTE", Table::Align::kLeft, 8}});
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

void print_status(const channel::Root& root, const json& status, const json& hosts, std::int64_t now) {
    const std::size_t width = remote::terminal_width();
    if (!status.contains("release") || status["release"].is_null()) {
        fmt::print("{} has no current release; {} it\n", root.name,
                   count_of(hosts.size(), "host") + " follow");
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
    fmt::print("{} release {}, sequence {}: {} of {} healthy\n", root.name, newest,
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

void show(const channel::Root& root, const ChannelTrackers& trackers, const std::string& what, bool as_json) {
    if (what == "log") {
        const json log = parse_json(trackers.ask("log"));
        if (as_json) return fmt::print("{}\n", log.dump(2));
        for (const json& event : log.at("events"))
            fmt::print("{}  {}  {}\n", utc(event.value("at", std::int64_t{0})), text_of(event, "from"),
                       text_of(event, "what"));
        return;
    }
    const json answer = parse_json(trackers.ask("hosts"));
    const json& hosts = answer.at("hosts");
    const std::int64_t now = answer.value("now", std::int64_t{std::time(nullptr)});
    if (what == "hosts") {
        if (as_json) return fmt::print("{}\n", hosts.dump(2));
        if (hosts.empty()) return fmt::print("no host follows {}\n", root.name);
        return fmt::print("{}", host_table(hosts, now, false).text(remote::terminal_width()));
    }
    json status = parse_json(trackers.ask("status"));
    if (!as_json) return print_status(root, status, hosts, now);
    status["hosts"] = hosts;
    fmt::print("{}\n", status.dump(2));
}

}  // namespace

void show_channel(const std::string& name_or_file, const std::string& what, const std::string& token,
                  bool as_json) {
    const ChannelFile file = load_channel(name_or_file);
    const channel::Root& root = file.root.root;
    const ChannelTrackers trackers(root, token, print_warning);
    read_tracker_json("the tracker", [&] { show(root, trackers, what, as_json); });
}

}  // namespace shoal::client
