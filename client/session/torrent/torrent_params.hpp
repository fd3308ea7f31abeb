#pragma once

#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/fwd.hpp>
#include <string>
#include <utility>

#include "client/swarm/torrent_spec.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

/// What libtorrent is told of a torrent: of its manifest or magnet link, what there is of it, and the state
/// that an earlier session left. Flags, limits, folder and peers are the session's to add. Throws Error
/// (kBadTorrent).
lt::add_torrent_params torrent_params(const TorrentSpec& spec);
/// Needs it no gossip (PEX) to find peers? For a single piece a tracker names enough. What neighbours know
/// besides comes when that is over, and costs connections that nobody needs.
bool tracker_is_enough(const lt::add_torrent_params& params);
/// libtorrent's own refusal of a torrent, for people.
Error refused(const TorrentSpec& spec, const lt::error_code& error);

/// Splits a valid "HOST:PORT" as libtorrent needs it: an IPv6 address has no brackets.
std::pair<std::string, int> dht_node_of(const std::string& host_and_port);

}  // namespace shoal::client
