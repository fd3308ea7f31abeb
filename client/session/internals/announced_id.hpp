#pragma once

#include <cstddef>
#include <libtorrent/torrent_handle.hpp>
#include <string>
#include <string_view>

namespace shoal::client::internals {

/// Overwrites a part of the peer id that a torrent sends to trackers. Its connections have other ids, which
/// stay random. For the network thread, before the first announce.
void change_announced_id(const libtorrent::torrent_handle& torrent, std::size_t offset,
                         std::string_view bytes);

/// That peer id. For the network thread.
std::string announced_id(const libtorrent::torrent_handle& torrent);

}  // namespace shoal::client::internals
