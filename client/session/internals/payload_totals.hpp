#pragma once

#include <cstdint>
#include <libtorrent/torrent_handle.hpp>

namespace shoal::client::internals {

/// Adds bytes to the totals that a torrent reports and announces, but not to its rates. For its network
/// thread.
void add_payload(const lt::torrent_handle& torrent, std::int64_t downloaded, std::int64_t uploaded);

}  // namespace shoal::client::internals
