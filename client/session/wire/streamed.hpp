#pragma once

#include <libtorrent/torrent_info.hpp>

#include "client/swarm/draft_hooks.hpp"

namespace shoal::client {

/// Looks for kStreamedKey. That parses the info dictionary again, so torrents with a file list are ruled out
/// first.
inline bool is_streamed(const libtorrent::torrent_info& info) {
    return info.priv() && info.num_files() == 1 && info.info(kStreamedKey);
}

}  // namespace shoal::client
