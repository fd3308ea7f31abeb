#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "client/remote/daemons.hpp"
#include "client/remote/torrent_row.hpp"

namespace shoal::remote {

/// The torrents that `torrents` name, see match_torrents(); none named is all. Throws Error for one that the
/// daemon does not have, or has twice.
/// @param slow  also asks what limits their rate, which only shoal's daemon knows
Rows find_torrents(Rpc& client, const std::vector<std::string>& torrents, bool slow = false);

/// The rows of all daemons that answered, each with its host.
Rows all_rows(const Replies<Rows>& replies);

/// How a daemon is, as `status --json` shows it. Throws Error.
nlohmann::json daemon_state(Rpc& client);

/// A request that changes torrents.
struct TorrentChange {
    std::string method;
    std::string result;                                   ///< what is reported for each torrent: "paused"
    nlohmann::json arguments = nlohmann::json::object();  ///< without "ids"
};

/// Does nothing if there are no rows, because the daemon takes a request without ids for all torrents.
void change_torrents(Rpc& client, const Rows& rows, const TorrentChange& change);

TorrentChange verification();
TorrentChange removal(bool delete_content);

/// New limits, bytes a second; 0 lifts one, nothing leaves it as it is.
struct RateLimits {
    std::optional<std::uint64_t> down;
    std::optional<std::uint64_t> up;
};

/// Throws Error (kUsage) if there is nothing to change.
/// @param priority  as the RPC counts it; none leaves it as it is
TorrentChange torrent_limits(const RateLimits& limits, std::optional<int> priority = {});
/// The arguments of session-set. Throws like torrent_limits().
nlohmann::json session_limits(const RateLimits& limits);

}  // namespace shoal::remote
