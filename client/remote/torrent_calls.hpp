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
Rows find_torrents(Rpc& client, const std::vector<std::string>& torrents,
                   RowDetail detail = RowDetail::kUsual);

/// The rows of all daemons that answered, each with its host.
Rows all_rows(const Replies<Rows>& replies);

/// How a daemon is, as `status --json` shows it. Throws Error.
nlohmann::json daemon_state(Rpc& client);

/// A request that changes torrents, or the daemon itself.
struct TorrentChange {
    std::string method;
    std::string result;                                   ///< what is reported for each torrent: "paused"
    nlohmann::json arguments = nlohmann::json::object();  ///< without "ids"

    [[nodiscard]] bool is_for_daemon() const { return method == "session-set"; }
};

/// Does nothing if there are no rows, because the daemon takes a request without ids for all torrents.
/// Sets TorrentRow::result, `replacing` and `kept`. It waits for a deletion, and throws Error if that fails.
void change_torrents(Rpc& client, Rows& rows, const TorrentChange& change);
/// Changes the torrents that find_torrents() finds, and returns them. A change for the daemon returns none.
Rows apply_change(Rpc& client, const std::vector<std::string>& torrents, const TorrentChange& change);

TorrentChange verification();
TorrentChange removal(bool delete_content);

/// New limits, bytes a second; 0 lifts one, nothing leaves it as it is.
struct RateLimits {
    std::optional<std::uint64_t> down;
    std::optional<std::uint64_t> up;
};

/// Limits each of the torrents, or the whole daemon if none is named. Throws Error (kUsage) if there is
/// nothing to change.
/// @param priority  of the torrents, as the RPC counts it; none leaves it as it is
TorrentChange limit_change(const std::vector<std::string>& torrents, const RateLimits& limits,
                           std::optional<int> priority = {});

}  // namespace shoal::remote
