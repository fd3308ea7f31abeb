#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "client/remote/daemons.hpp"
#include "client/remote/torrent_row.hpp"

namespace shoal::client {

/// Of a terminal, in characters; 0 is no bound.
struct ScreenSize {
    std::size_t columns = 0;
    std::size_t rows = 0;
};

/// Which of the torrents a screen shows.
struct TopPage {
    std::string order = "activity";  ///< see order_rows
    std::size_t first = 0;           ///< in that order
};

/// One screen of `shoal top`: a line of totals, then the torrents with a bar each, as many as fit.
/// @param silent  hosts that do not answer, named in the first line
std::string top_screen(remote::Rows rows, ScreenSize size, const std::vector<std::string>& silent = {},
                       const TopPage& page = {});
/// Torrents that fit on one.
std::size_t top_rows(ScreenSize size);

/// Shows such screens on the terminal, until 'q' is pressed or a signal arrives. Throws Error (kUsage)
/// without a terminal.
void watch_torrents(TopPage page, std::chrono::milliseconds interval,
                    const std::function<remote::Replies<remote::Rows>()>& fetch_rows);

}  // namespace shoal::client
