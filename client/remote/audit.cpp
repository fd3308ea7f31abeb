#include "client/remote/audit.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "client/remote/torrent_calls.hpp"

namespace shoal::remote {

namespace {

nlohmann::json start_audit(Rpc& client, const std::vector<std::string>& torrents) {
    std::vector<std::int64_t> ids;
    for (const TorrentRow& row : find_torrents(client, torrents)) ids.push_back(row.id);
    return client.call("content-verify", {{"ids", ids}, {"blobs", std::ranges::count(torrents, "all") > 0}});
}

}  // namespace

AuditReplies audit(const std::vector<RpcAddress>& daemons, const std::vector<std::string>& torrents,
                   std::size_t at_once) {
    using Results = std::vector<daemon::AuditResult>;
    AuditReplies replies(daemons.size());
    std::vector<std::string> ids(daemons.size());
    const auto is_running = [](const auto& reply) { return !reply.answer && !reply.error; };
    const auto poll = [&](std::size_t at, std::size_t) {
        if (!is_running(replies[at])) return;
        const auto ask = [&](Rpc& client) -> std::optional<Results> {
            const nlohmann::json state = ids[at].empty() ? start_audit(client, torrents)
                                                         : client.call("content-verify", {{"id", ids[at]}});
            state.at("id").get_to(ids[at]);
            if (state.at("done") != true) return std::nullopt;
            Results results;
            for (const nlohmann::json& one : state.at("results"))
                results.push_back({one.at("name"), one.at("result"), one.at("why")});
            return results;
        };
        replies[at] = ask_all<Results>({daemons[at]}, ask).front();
    };
    for (std::chrono::milliseconds pause(20);; pause = std::min(2 * pause, std::chrono::milliseconds(1000))) {
        parallel_for(daemons.size(), at_once, poll);
        if (std::ranges::none_of(replies, is_running)) return replies;
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace shoal::remote
