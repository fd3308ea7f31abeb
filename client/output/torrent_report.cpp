#include "client/output/torrent_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>

#include "client/output/print.hpp"
#include "client/swarm/card_use.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

std::string rate(std::uint64_t bytes) {
    return format_rate(static_cast<double>(bytes));
}

std::string limit_text(std::uint64_t limit) {
    return limit == 0 ? "no limit" : "limit " + rate(limit);
}

void line(const char* name, const std::string& value) {
    constexpr std::size_t kMost = 4096;
    fmt::print("{:<12} {}\n", name, printable(value, kMost));
}

std::string size_of(const json& state, const char* name) {
    return format_size(state.at(name).get<std::uint64_t>());
}

std::string running_for(const json& state) {
    return format_duration(std::chrono::seconds(state.at("seconds_up").get<std::int64_t>()));
}

void show_daemon(const json& state) {
    const auto count = [&](const char* name) { return state.at(name).get<std::uint64_t>(); };
    line("version", state.at("version"));
    line("uptime", running_for(state));
    line("torrents",
         fmt::format("{}: {} transferring, {} paused", count("torrents"), count("active"), count("paused")));
    line("down", fmt::format("{}, {} total", rate(count("rate_down")), size_of(state, "downloaded")));
    line("up", fmt::format("{}, {} total", rate(count("rate_up")), size_of(state, "uploaded")));
    if (const std::vector<CardUse> cards = state.value("networks", json::array()); !cards.empty())
        line("network", describe(cards));
    if (const std::string zone = state.value("zone", ""); !zone.empty()) line("zone", zone);
    line("content", fmt::format("{} ({} free)", state.at("download_folder").get<std::string>(),
                                size_of(state, "free_bytes")));
    line("state", state.at("state_folder"));
}

}  // namespace

json rows_json(const remote::Rows& rows, bool slow) {
    json list = json::array();
    for (const remote::TorrentRow& row : rows) {
        json one{{"id", row.id},
                 {"name", row.name},
                 {"info_hash", row.hash},
                 {"folder", row.folder},
                 {"state", remote::state_text(row)},
                 {"done", row.done},
                 {"size", row.size},
                 {"left", row.left},
                 {"downloaded", row.downloaded},
                 {"uploaded", row.uploaded},
                 {"rate_down", row.rate_down},
                 {"rate_up", row.rate_up},
                 {"limit_down", row.limit_down},
                 {"limit_up", row.limit_up},
                 {"peers", row.peers},
                 {"priority", remote::priority_text(row)},
                 {"labels", row.labels},
                 {"added", row.added},
                 {"error", row.error_text},
                 {"error_of", remote::error_owner(row)}};
        if (!row.host.empty()) one["host"] = row.host;
        if (slow) {
            one["slow"] = row.slow_cause.empty() ? json() : json(row.slow_cause);
            one["slow_why"] = row.slow_why.empty() ? json() : json(row.slow_why);
            one["web_seeds"] = json::array();
            for (const auto& [url, why] : row.web_seeds)
                one["web_seeds"].push_back({{"url", url}, {"why", why.empty() ? json() : json(why)}});
        }
        one["eta_seconds"] = row.eta < 0 ? json() : json(row.eta);
        one["ratio"] = row.ratio < 0 ? json() : json(row.ratio);
        list.push_back(std::move(one));
    }
    return list;
}

Table torrent_table(const remote::Rows& rows, std::int64_t now) {
    Table table({host_column(),
                 {"ID", Table::kRight},
                 {"DONE", Table::kRight},
                 {"SIZE", Table::kRight, 0, 4},
                 {"DOWN", Table::kRight, 0, 3},
                 {"UP", Table::kRight, 0, 6},
                 {"PEERS", Table::kRight, 0, 7},
                 {"LEFT", Table::kRight, 0, 5},
                 {"AGE", Table::kRight, 0, 2},
                 {"STATE", Table::kLeft, 5},
                 {"LABEL", Table::kLeft, 6, 1, true},
                 {"NAME", Table::kLeft, 12},
                 wrapped_column("ERROR", true)});
    for (const remote::TorrentRow& row : rows)
        table.add({row.host, std::to_string(row.id), remote::percent_text(row.done), format_size(row.size),
                   remote::rate_text(row.rate_down), remote::rate_text(row.rate_up),
                   std::to_string(row.peers), eta_text(row), age_text(row, now), state_label(row),
                   fmt::format("{}", fmt::join(row.labels, ",")), row.name, error_text(row)});
    return table;
}

void show_torrent(const remote::TorrentRow& row) {
    if (!row.host.empty()) line("host", row.host);
    line("torrent", fmt::format("{} {}", row.id, row.name));
    line("info-hash", row.hash);
    line("directory", row.folder);
    line("state", remote::state_label(row));
    if (row.error != 0) line("error", remote::error_text(row));
    if (remote::is_replaced(row)) line("replaced", row.error_text);
    line("done", fmt::format("{}, {} of {}", remote::percent_text(row.done), format_size(row.size - row.left),
                             format_size(row.size)));
    if (row.left > 0) line("time left", remote::eta_text(row));
    line("down", fmt::format("{}, {} total, {}", rate(row.rate_down), format_size(row.downloaded),
                             limit_text(row.limit_down)));
    line("up", fmt::format("{}, {} total, {}", rate(row.rate_up), format_size(row.uploaded),
                           limit_text(row.limit_up)));
    if (!row.slow_cause.empty()) line("slow", fmt::format("{}: {}", row.slow_cause, row.slow_why));
    for (const auto& [url, why] : row.web_seeds)
        if (!why.empty()) line("web seed", url + " " + why);
    line("ratio", remote::ratio_text(row));
    line("peers", std::to_string(row.peers));
    if (row.priority != 0) line("priority", remote::priority_text(row));
    if (!row.labels.empty()) line("labels", fmt::format("{}", fmt::join(row.labels, ", ")));
}

void show_daemons(const remote::Replies<json>& replies, bool as_json) {
    if (const auto& [only_host, only] = replies.answers.front(); only_host.empty())
        return as_json ? print_json(only) : show_daemon(only);
    if (as_json) {
        json list = json::array();
        for (const auto& [host, state] : replies.answers) list.push_back(with_host(state, host));
        return print_json(list);
    }
    Table table({host_column(),
                 {"TORRENTS", Table::kRight},
                 {"ACTIVE", Table::kRight},
                 {"PAUSED", Table::kRight, 0, 3},
                 {"DOWN", Table::kRight},
                 {"UP", Table::kRight, 0, 2},
                 {"FREE", Table::kRight},
                 {"RUNNING", Table::kRight, 0, 1},
                 {"VERSION", Table::kLeft, 8, 4}});
    for (const auto& [host, state] : replies.answers) {
        table.add({host, dump_json(state.at("torrents")), dump_json(state.at("active")),
                   dump_json(state.at("paused")), remote::rate_text(state.at("rate_down")),
                   remote::rate_text(state.at("rate_up")), size_of(state, "free_bytes"), running_for(state),
                   state.at("version").get<std::string>()});
    }
    print_table(table);
}

}  // namespace shoal::client
