#include "client/remote/fleet.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>

#include "client/remote/torrent_match.hpp"
#include "common/base/mutex.hpp"
#include "common/text/units.hpp"

namespace shoal::remote {
namespace {

FleetReplies ask_fleet(const FleetHosts& options, const std::function<void(Rpc&, FleetAnswer&)>& ask) {
    const auto ask_host = [&](Rpc& client) {
        FleetAnswer answer;
        ask(client, answer);
        return answer;
    };
    return ask_all<FleetAnswer>(chosen_hosts(options), ask_host, options.parallel);
}

void add_on_host(Rpc& client, FleetAnswer& answer, const std::vector<AddCall>& calls) {
    const std::vector<Added> all = add_torrents(client, calls);
    std::vector<std::string> numbers;
    std::vector<std::string> refused;
    for (const Added& one : all) {
        if (one.refused.empty())
            numbers.push_back(std::to_string(one.id));
        else
            refused.push_back(one.refused);
    }
    if (all.size() == 1 && !refused.empty()) throw Error(ExitCode::kFailed, refused.front(), "");
    if (!refused.empty())
        throw Error(
            ExitCode::kFailed,
            fmt::format("{} of {} could not be added", refused.size(), count_of(all.size(), "torrent")),
            fmt::format("{}", fmt::join(refused, "; ")));
    std::map<std::int64_t, TorrentRow> rows;
    for (const TorrentRow& row : find_torrents(client, numbers)) rows.emplace(row.id, row);
    answer.result = "was there already";
    for (const Added& one : all) {
        if (!one.duplicate) answer.result = "added";
        answer.results.emplace_back(one.duplicate ? "was there already" : "added");
        answer.rows.push_back(rows.at(one.id));
    }
}

/// @param without_rows  the result of a host that has none of the torrents
void set_results(FleetAnswer& answer, const TorrentChange& change, const char* without_rows) {
    answer.result = answer.rows.empty() && !change.is_for_daemon() ? without_rows : change.result;
    for (const TorrentRow& row : answer.rows) answer.results.push_back(row.result);
    if (!answer.rows.empty() && std::ranges::count(answer.results, change.result) == 0)
        answer.result = answer.results.front();
}

}  // namespace

FleetReplies fleet_list(const FleetHosts& hosts, const std::vector<std::string>& torrents) {
    return ask_fleet(hosts, [&](Rpc& client, FleetAnswer& answer) {
        try {
            answer.rows = find_torrents(client, torrents);
        } catch (const UnknownTorrent&) {
            answer.result = "not there";  // an answer to "who has it?"
        }
    });
}

FleetReplies fleet_status(const FleetHosts& hosts, const std::vector<std::string>& torrents) {
    return ask_fleet(hosts, [&](Rpc& client, FleetAnswer& answer) {
        answer.rows = find_torrents(client, torrents);
        if (torrents.empty()) answer.state.emplace(daemon_state(client));
    });
}

FleetReplies fleet_add(const FleetHosts& hosts, const std::vector<AddCall>& calls) {
    return ask_fleet(hosts, [&](Rpc& client, FleetAnswer& answer) { add_on_host(client, answer, calls); });
}

FleetReplies fleet_remove(const FleetHosts& hosts, const std::vector<std::string>& torrents,
                          bool delete_content) {
    const TorrentChange change = removal(delete_content);
    std::atomic<bool> found = false;
    Mutex lock;  // over `unknown`, which the hosts' threads set
    std::optional<Error> unknown;
    FleetReplies fleet = ask_fleet(hosts, [&](Rpc& client, FleetAnswer& answer) {
        for (const std::string& word : torrents) {
            try {
                for (const TorrentRow& row : find_torrents(client, {word})) {
                    const auto same = [&](const TorrentRow& one) { return one.id == row.id; };
                    if (std::none_of(answer.rows.begin(), answer.rows.end(), same))
                        answer.rows.push_back(row);
                }
            } catch (const UnknownTorrent& error) {
                const Lock guard(lock);
                unknown = error;
            }
        }
        if (!answer.rows.empty()) found = true;
        change_torrents(client, answer.rows, change);
        set_results(answer, change, "not there");
    });
    if (!found && unknown) {
        for (auto& reply : fleet)
            if (!reply.error) reply = {reply.host, reply.site, std::nullopt, unknown};
    }
    return fleet;
}

FleetReplies fleet_change(const FleetHosts& hosts, const std::vector<std::string>& torrents,
                          const TorrentChange& change) {
    return ask_fleet(hosts, [&](Rpc& client, FleetAnswer& answer) {
        answer.rows = apply_change(client, torrents, change);
        set_results(answer, change, "has none");
    });
}

}  // namespace shoal::remote
