#pragma once

#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/error_code.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>

namespace shoal::client {

/// As session_handle::add_torrent(), but the caller is woken only once. Not for libtorrent's own thread.
///
/// libtorrent has one condition variable for all calls that wait. Each call of a plugin signals it too.
/// So a caller in session_handle::add_torrent() wakes up for every question that any plugin asks meanwhile.
libtorrent::torrent_handle add_torrent(libtorrent::session_handle session,
                                       libtorrent::add_torrent_params params, libtorrent::error_code& error);

}  // namespace shoal::client
