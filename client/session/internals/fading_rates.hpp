#pragma once

#include <libtorrent/torrent_handle.hpp>

namespace shoal::client {

/// Sets the rates of a torrent that transfers nothing any more to 0, and keeps its totals of content. On
/// libtorrent's network thread alone, from a plugin's tick.
///
/// libtorrent lets a rate fade by a fifth each second. Until it is 0, some 40 s later, libtorrent ticks the
/// torrent and reports it as changed. Among thousands of small torrents the ticks alone take 3 % of all
/// processor time.
void end_fading_rates(const libtorrent::torrent_handle& torrent);

}  // namespace shoal::client
