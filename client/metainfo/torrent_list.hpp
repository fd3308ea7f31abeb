#pragma once

#include <string>
#include <vector>

namespace shoal::client {

/// Torrents as a command takes many of them: each as load_source takes one, a folder for the manifests in it,
/// and with `list` the lines of that file ("-" is standard input; blank ones and what begins with '#' are
/// left out). In the order in which they were named, each once. Throws Error (kFileSystem, kUsage), also
/// where nothing is left.
std::vector<std::string> named_torrents(const std::vector<std::string>& torrents, const std::string& list);

/// Those with the most content first, so that none of them is left to run alone in the end. What is no local
/// .torrent file comes behind them, in the order in which it was.
void largest_first(std::vector<std::string>& torrents);

}  // namespace shoal::client
