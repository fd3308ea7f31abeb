#pragma once

#include <string>

#include "client/daemon/torrents/torrent.hpp"

namespace shoal::daemon {

/// Brings a loaded torrent that an earlier release stored up to date: its role and its unfinished download.
void upgrade_legacy_torrent(Torrent& torrent, const std::string& manifest_bytes, StateStore& store);

}  // namespace shoal::daemon
