#pragma once

#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>

/// Makes the `stopped` announces of torrents reach their trackers. Not for the network thread.
namespace shoal::client::internals {

/// Call this before the torrent is removed. libtorrent would send no `stopped` to a tracker whose answer to
/// another announce is outstanding, as that to `completed` often is, and would wait for one that has failed.
void prepare_stop_announce(libtorrent::session_handle session, const libtorrent::torrent_handle& torrent);

/// Call this before the session ends, because libtorrent closes its UDP sockets before it sends `stopped`. It
/// pauses the torrents and waits for their last announces, until none has ended for a quarter of the
/// setting `stop_tracker_timeout`.
void finish_announces(const libtorrent::session_handle& session);

}  // namespace shoal::client::internals
