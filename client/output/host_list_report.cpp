#include "client/output/host_list_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "client/output/channel_cells.hpp"
#include "client/output/print.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

Table host_table(const json& hosts, std::int64_t now, bool only_attention) {
    Table table({host_column(),
                 {"CURRENT", Table::kRight},
                 {"STATE"},
                 {"DONE", Table::kRight, 0, 0, true},
                 {"RATE", Table::kRight, 0, 0, true},
                 {"HEARD", Table::kRight},
                 {"LABELS", Table::kLeft, 6, 2, true},
                 {"ID", Table::kLeft, 0, 1, true},
                 wrapped_column("WHY")});
    std::map<std::string, std::size_t> namesakes;
    for (const json& host : hosts) ++namesakes[text_cell(host, "name")];
    for (const json& host : hosts) {
        if (only_attention && !host.at("attention").get<bool>()) continue;
        const std::string name = text_cell(host, "name");
        const json percent = host.value("percent", json());
        const json rate = host.value("bytes_per_second", json());
        const std::chrono::seconds age(std::max<std::int64_t>(0, now - host.value("seen_at", now)));
        table.add({name, release_cell(host, "current"), text_cell(host, "state"),
                   percent.is_null() ? "" : fmt::format("{:g}%", percent.get<double>()),
                   rate.is_null() ? "" : format_rate(rate.get<double>()),
                   (age < std::chrono::minutes(1) ? fmt::format("{}s", age.count()) : format_duration(age)) +
                       " ago",
                   labels_cell(host), namesakes[name] > 1 ? text_cell(host, "host") : "",
                   text_cell(host, "why")});
    }
    return table;
}

Table release_table(const json& status) {
    Table releases({{"RELEASE", Table::kRight},
                    {"HOSTS", Table::kRight},
                    {"SIZE", Table::kRight, 0, 1},
                    {"PUBLISHED"},
                    {"NAME", Table::kLeft, 8, 0, true},
                    {"NOTE", Table::kLeft, 8}});
    for (const json& release : status.value("releases", json::array())) {
        const std::int64_t published_at = release.value("published_at", std::int64_t{0});
        releases.add({release_cell(release, "number"),
                      std::to_string(release.value("hosts", std::int64_t{0})),
                      format_size(release.value("size", std::uint64_t{0})),
                      published_at == 0 ? "waits for a rollout" : utc(published_at),
                      text_cell(release, "name"), text_cell(release, "note")});
    }
    return releases;
}

/// "3 of 5 hosts healthy, 1 fetching, 1 silent"
std::string state_counts(const json& summary, const json& hosts) {
    std::map<std::string, std::size_t> counts;
    for (const json& host : hosts)
        ++counts[host.value("staged", false) ? "staged" : text_cell(host, "state")];
    std::string text = fmt::format("{} of {} healthy", summary.at("healthy").get<std::size_t>(),
                                   count_of(summary.at("total").get<std::size_t>(), "host"));
    for (const auto& [state, count] : counts)
        if (state != "healthy") text += fmt::format(", {} {}", count, state);
    return text;
}

void print_wave(const json& wave) {
    std::string who = fmt::format("{:g} % of the hosts", 100 * wave.value("share", 0.0));
    for (const json& label : wave.value("labels", json::array()))
        who += " and label " + printable(label.get<std::string>());
    const json others = wave.value("others", json());
    fmt::print("rolled out to {}; the others stay with {}\n", who,
               others.is_object() ? "release " + release_cell(others, "number") : "none");
}

void print_watcher(const json& watcher) {
    std::string state = text_cell(watcher, "state");
    if (state == "silent" || state == "stopped")
        state += " since " + utc(watcher.value("seen_at", std::int64_t{0}));
    const std::string problem = text_cell(watcher, "problem");
    fmt::print("watcher on {}: {}{}\n", text_cell(watcher, "name"), state,
               problem.empty() ? "" : ": " + problem);
}

}  // namespace

void print_channel_list(const json& channels) {
    if (channels.empty()) return fmt::print("no channels\n");
    Table table({{"CHANNEL", Table::kLeft, 12},
                 {"RELEASE", Table::kRight},
                 {"HOSTS", Table::kRight},
                 {"HEALTHY", Table::kRight},
                 {"WATCHER", Table::kLeft, 0, 0, true},
                 wrapped_column("PROBLEM", true)});
    for (const json& one : channels) {
        const json& release = one.at("release");
        const json watcher = one.value("watcher", json());
        const json& summary = one.at("summary");
        std::string problems;
        for (const json& problem : one.at("problems"))
            problems += (problems.empty() ? "" : "; ") + text_cell(problem, "text");
        table.add({text_cell(one, "name"), release.is_null() ? "-" : release_cell(release, "number"),
                   std::to_string(summary.at("total").get<std::size_t>()),
                   std::to_string(summary.at("healthy").get<std::size_t>()),
                   watcher.is_null() ? "" : text_cell(watcher, "state"), problems});
    }
    print_table(table);
}

void print_channel_status(const std::string& name, const json& status, const json& hosts, std::int64_t now) {
    const json release = status.value("release", json());
    const std::int64_t number = release.is_null() ? 0 : release.value("number", std::int64_t{0});
    if (release.is_null()) {
        fmt::print("{} has no current release; {} it\n", name,
                   count_of(hosts.size(), "host") + (hosts.size() == 1 ? " follows" : " follow"));
        if (!status.value("releases", json::array()).empty())
            fmt::print("'shoal rollout' makes one of these the current one:\n{}",
                       release_table(status).text(terminal_width()));
    } else {
        fmt::print("{} release {}, sequence {}: {}\n", name, number,
                   status.value("sequence", std::int64_t{0}), state_counts(status.at("summary"), hosts));
        if (const json wave = status.value("wave", json()); wave.is_object()) print_wave(wave);
        if (const json change = status.value("change", json()); change.is_object())
            fmt::print("last change: {}\n", text_cell(change, "text"));
        print_table(release_table(status));
    }
    // The watcher and the hosts have more detailed lines of their own.
    for (const json& problem : status.at("problems"))
        if (problem.at("kind") != "watcher" && problem.at("kind") != "hosts")
            fmt::print("{}\n", text_cell(problem, "text"));
    if (const json watcher = status.value("watcher", json()); watcher.is_object()) print_watcher(watcher);
    if (std::any_of(hosts.begin(), hosts.end(),
                    [](const json& host) { return host.at("attention") == true; }))
        fmt::print("\n{}", host_table(hosts, now, true).text(terminal_width()));
}

void print_channel_hosts(const std::string& name, const json& hosts, std::int64_t now) {
    if (hosts.empty()) return fmt::print("no host follows {}\n", name);
    print_table(host_table(hosts, now, false));
}

}  // namespace shoal::client
