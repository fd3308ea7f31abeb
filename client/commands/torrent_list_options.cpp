#include "client/commands/torrent_list_options.hpp"

#include <CLI/CLI.hpp>

#include "client/source/torrent_list.hpp"

namespace shoal::client {

void add_torrent_list_options(CLI::App& command, TorrentListOptions& options) {
    command
        .add_option("--from-list", options.from_list,
                    "Also what this file names, one a line; - is standard input")
        ->type_name("FILE");
    command
        .add_option("--sort", options.order,
                    "What comes first of several: given (as named), size (the largest)")
        ->type_name("WORD")
        ->check(CLI::IsMember({"given", "size"}))
        ->capture_default_str();
}

std::vector<std::string> listed_torrents(const std::vector<std::string>& named,
                                         const TorrentListOptions& options) {
    std::vector<std::string> torrents = named_torrents(named, options.from_list);
    if (options.order == "size") largest_first(torrents);
    return torrents;
}

}  // namespace shoal::client
