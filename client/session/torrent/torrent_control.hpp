#pragma once

#include <cstdint>
#include <libtorrent/download_priority.hpp>
#include <libtorrent/fwd.hpp>
#include <libtorrent/units.hpp>
#include <map>
#include <string>
#include <vector>

#include "client/swarm/torrent_activity.hpp"
#include "client/swarm/torrent_status.hpp"

/// Between libtorrent's types and ours; only for the sources of this folder.
namespace shoal::client {

/// libtorrent counts in 32 bits: a higher limit becomes 2.1 GB/s.
int native_rate(std::uint64_t bytes_per_second);
/// libtorrent counts padding as files, also where it inserts it itself (BEP 52); `choices` leave it out.
std::vector<lt::download_priority_t> file_priorities(const lt::file_storage& files,
                                                     const std::vector<std::int8_t>& choices);
/// In their order, padding left out.
std::vector<lt::file_index_t> content_files(const lt::file_storage& files);
std::vector<std::uint64_t> content_file_progress(const lt::torrent_handle& torrent);
std::vector<lt::announce_entry> announce_entries(const std::vector<std::vector<std::string>>& tiers);
/// Has an error stopped it with a piece whose blocks are all there? Where that piece could not be read back,
/// libtorrent neither hashes it again nor asks for it.
bool has_unverified_piece(const lt::torrent_handle& torrent);
/// All but what only the session knows: origins that ration, limits of all torrents.
/// @param sockets  see FanOut::tcp_sockets
TorrentStatus status_of(const lt::torrent_handle& torrent, const std::map<lt::tcp::endpoint, int>& sockets);
TorrentActivity activity_of(TorrentId id, const lt::torrent_status& status);
std::vector<PeerDetail> peers_of(const lt::torrent_handle& torrent);
std::vector<TrackerDetail> trackers_of(const lt::torrent_handle& torrent);

}  // namespace shoal::client
