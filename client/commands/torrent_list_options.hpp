#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace shoal::client {

/// What the commands share that take many torrents.
struct TorrentListOptions {
    std::string from_list;        ///< a file that names more of them; empty: none
    std::string order = "given";  ///< or "size": see largest_first()
};

/// --from-list and --sort.
void add_torrent_list_options(CLI::App& command, TorrentListOptions& options);

/// As named_torrents(), in the order in which they are to begin. Throws Error.
std::vector<std::string> listed_torrents(const std::vector<std::string>& named,
                                         const TorrentListOptions& options);

}  // namespace shoal::client
