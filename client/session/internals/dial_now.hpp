#pragma once

#include <libtorrent/extensions.hpp>
#include <libtorrent/socket.hpp>
#include <libtorrent/torrent_handle.hpp>

namespace shoal::client {

/// Lets a torrent connect to the peers in its list at once. libtorrent otherwise connects once a second, when
/// a tracker answers, and when a torrent is resumed. So this plugin pauses and resumes the torrent, and
/// cancels that pause. It must precede other plugins that watch for pauses.
class DialNow : public libtorrent::torrent_plugin {
  public:
    /// For a running torrent that has this plugin, on its network thread.
    static void dial(const libtorrent::torrent_handle& torrent);
    /// The same for a torrent in any state. One that is paused or has an error does not connect.
    static void dial_if_running(const libtorrent::torrent_handle& torrent);
    /// Adds a peer and dials it, unless the torrent has been removed.
    static void connect(const libtorrent::torrent_handle& torrent, const libtorrent::tcp::endpoint& peer);

    /// Whether the pause or resume that a plugin sees at this moment is only that of dial().
    static bool is_dialling() { return dialling_; }

    bool on_pause() override { return dialling_; }

  private:
    static inline thread_local bool dialling_ = false;
};

}  // namespace shoal::client
