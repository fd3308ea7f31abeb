#include "client/output/fleet_report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "client/output/print.hpp"
#include "client/output/torrent_report.hpp"
#include "client/remote/fleet_torrents.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

bool unreached(const Error& error) {
    return error.code() == ExitCode::kNoPeer;
}

/// "unreachable" and "failed" in short; the reasons are on standard error.
std::string failure_word(const Error& error) {
    return unreached(error) ? "unreachable" : "failed";
}

/// A host's result as tables show it. The JSON output has the values on the left.
std::string result_label(const std::string& result) {
    if (result == "was there already") return "already present";
    if (result == "not there") return "not found";
    return result == "has none" ? "no torrents" : result;
}

Table::Column site_column() {
    return {"SITE", Table::kLeft, 4, 8, true};
}

/// The rows of all hosts, each with its host.
remote::Rows rows_of(const remote::FleetReplies& fleet) {
    remote::Rows all;
    for (const auto& reply : fleet) {
        if (!reply.answer) continue;
        for (const remote::TorrentRow& row : reply.answer->rows) all.emplace_back(row).host = reply.host;
    }
    return all;
}

json torrents_json(const remote::FleetReplies& fleet) {
    json list = json::array();
    for (const remote::FleetTorrent& torrent : remote::fleet_torrents(rows_of(fleet))) {
        list.push_back({{"info_hash", torrent.hash},
                        {"name", torrent.name},
                        {"size", torrent.size},
                        {"hosts", torrent.hosts},
                        {"complete", torrent.complete},
                        {"errors", torrent.errors},
                        {"mean", torrent.mean},
                        {"least", torrent.least},
                        {"least_host", torrent.least_host},
                        {"rate_down", torrent.rate_down},
                        {"rate_up", torrent.rate_up},
                        {"labels", torrent.labels}});
    }
    return list;
}

json host_json(const remote::Reply<remote::FleetAnswer>& reply) {
    json one{{"host", reply.host},
             {"site", reply.site.empty() ? json() : json(reply.site)},
             {"ok", !reply.error.has_value()},
             {"result", reply.error ? failure_word(*reply.error) : reply.answer->result},
             {"error", reply.error ? json(reply.error->what()) : json()}};
    if (!reply.answer) return one;
    if (reply.answer->state) one["daemon"] = *reply.answer->state;
    one["torrents"] = rows_json(reply.answer->rows);
    for (std::size_t i = 0; i < reply.answer->results.size(); ++i)
        one["torrents"][i]["result"] = reply.answer->results[i];
    return one;
}

std::string names_of(const remote::FleetAnswer& answer) {
    constexpr std::size_t kNamed = 3;
    std::vector<std::string> names;
    for (const remote::TorrentRow& row : answer.rows) {
        if (names.size() == kNamed) {
            names.push_back(fmt::format("and {} more", answer.rows.size() - kNamed));
            break;
        }
        names.push_back(row.name);
    }
    return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

void show_fleet_torrents(const remote::FleetReplies& fleet) {
    Table table({{"HASH", Table::kLeft, 0, 2},
                 {"HOSTS", Table::kRight},
                 {"COMPLETE", Table::kRight},
                 {"ERRORS", Table::kRight},
                 {"MEAN", Table::kRight},
                 {"LEAST", Table::kRight},
                 {"SIZE", Table::kRight, 0, 4},
                 {"DOWN", Table::kRight, 0, 3},
                 {"UP", Table::kRight, 0, 6},
                 {"LABEL", Table::kLeft, 6, 5},
                 {"NAME", Table::kLeft, 12}});
    const auto torrents = remote::fleet_torrents(rows_of(fleet));
    for (const remote::FleetTorrent& torrent : torrents) {
        constexpr std::size_t kDigits = 8;
        table.add({torrent.hash.substr(0, kDigits), std::to_string(torrent.hosts),
                   std::to_string(torrent.complete), std::to_string(torrent.errors),
                   remote::percent_text(torrent.mean), remote::percent_text(torrent.least),
                   format_size(torrent.size), remote::rate_text(torrent.rate_down),
                   remote::rate_text(torrent.rate_up), fmt::format("{}", fmt::join(torrent.labels, ",")),
                   torrent.name});
    }
    if (torrents.empty()) return fmt::print("no torrents; add one with 'shoal fleet add'\n");
    print_table(table);
}

void show_fleet_hosts(const remote::FleetReplies& fleet) {
    Table table({host_column(),
                 site_column(),
                 {"RESULT", Table::kLeft},
                 {"TORRENTS", Table::kRight, 0, 5},
                 {"COMPLETE", Table::kRight},
                 {"ERRORS", Table::kRight},
                 {"DOWN", Table::kRight, 0, 6},
                 {"UP", Table::kRight, 0, 7},
                 {"FREE", Table::kRight, 0, 4},
                 {"VERSION", Table::kLeft, 8, 3}});
    for (const auto& reply : fleet) {
        if (reply.error) {
            table.add(
                {reply.host, reply.site, failure_word(*reply.error), "-", "-", "-", "-", "-", "-", "-"});
            continue;
        }
        const remote::Rows& rows = reply.answer->rows;
        const json& state = *reply.answer->state;
        const auto complete = std::count_if(rows.begin(), rows.end(), remote::is_complete);
        const auto errors =
            std::count_if(rows.begin(), rows.end(), [](const auto& row) { return row.error != 0; });
        table.add({reply.host, reply.site, reply.answer->result, std::to_string(rows.size()),
                   std::to_string(complete), std::to_string(errors), remote::rate_text(state.at("rate_down")),
                   remote::rate_text(state.at("rate_up")),
                   format_size(state.at("free_bytes").get<std::uint64_t>()),
                   state.at("version").get<std::string>()});
    }
    print_table(table);
}

void show_fleet_rows(const remote::FleetReplies& fleet) {
    Table table({host_column(),
                 site_column(),
                 {"ID", Table::kRight, 0, 2},
                 {"DONE", Table::kRight},
                 {"DOWN", Table::kRight, 0, 3},
                 {"UP", Table::kRight, 0, 6},
                 {"LEFT", Table::kRight, 0, 5},
                 {"STATE", Table::kLeft, 5},
                 {"NAME", Table::kLeft, 12},
                 wrapped_column("ERROR")});
    for (const auto& reply : fleet) {
        if (reply.error) {
            table.add({reply.host, reply.site, "-", "-", "-", "-", "-", failure_word(*reply.error), "-", ""});
            continue;
        }
        for (const remote::TorrentRow& row : reply.answer->rows) {
            table.add({reply.host, reply.site, std::to_string(row.id), remote::percent_text(row.done),
                       remote::rate_text(row.rate_down), remote::rate_text(row.rate_up),
                       remote::eta_text(row), remote::state_label(row), row.name, remote::error_text(row)});
        }
    }
    print_table(table);
}

void show_fleet_results(const remote::FleetReplies& fleet) {
    Table table({host_column(), site_column(), {"RESULT", Table::kLeft}, {"TORRENTS", Table::kLeft, 12}});
    for (const auto& reply : fleet) {
        table.add({reply.host, reply.site,
                   reply.error ? failure_word(*reply.error) : result_label(reply.answer->result),
                   reply.answer ? names_of(*reply.answer) : "-"});
    }
    print_table(table);
}

void print_fleet_json(const remote::FleetReplies& fleet, const std::string& action, bool torrents) {
    json document{{"action", action}, {"asked", fleet.size()}, {"hosts", json::array()}};
    std::size_t failed = 0;
    for (const auto& reply : fleet) {
        failed += reply.error ? 1u : 0u;
        document["hosts"].push_back(host_json(reply));
    }
    document["failed"] = failed;
    if (torrents) document["torrents"] = torrents_json(fleet);
    print_json(document);
}

void finish_fleet(const remote::FleetReplies& fleet) {
    std::size_t failed = 0;
    std::size_t silent = 0;
    ExitCode code = ExitCode::kDone;
    for (const auto& reply : fleet) {
        if (!reply.error) continue;
        print_error(host_prefix(reply.host) + reply.error->what());
        code = failed == 0 || code == reply.error->code() ? reply.error->code() : ExitCode::kFailed;
        ++failed;
        silent += unreached(*reply.error) ? 1u : 0u;
    }
    if (failed == 0) return;
    throw Error(code, fmt::format("{} of {} hosts", failed, fleet.size()),
                fmt::format("{} unreachable, {} failed", silent, failed - silent), "see above");
}

}  // namespace shoal::client
