#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>

#include "client/output/table.hpp"
#include "client/remote/daemons.hpp"
#include "client/remote/torrent_row.hpp"

namespace shoal::client {

/// The rows as --json shows them; with `slow` also what limits their rate.
nlohmann::json rows_json(const remote::Rows& rows, bool slow = false);
/// The table of `shoal list`. @param now  seconds since 1970
Table torrent_table(const remote::Rows& rows, std::int64_t now);
/// The details of one torrent.
void show_torrent(const remote::TorrentRow& row);
/// The details of a single daemon, or a line for each of several. The answers are remote::daemon_state().
void show_daemons(const remote::Replies<nlohmann::json>& replies, bool as_json);

}  // namespace shoal::client
