#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/socket.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <memory>
#include <optional>

namespace shoal::client {

/// What the tiny torrents of a session know of each other. On libtorrent's network thread alone.
struct TinyTorrents {
    std::size_t downloading = 0;
    std::optional<libtorrent::tcp::endpoint> last_supplier;
};

/// Inside client/session only: whom a tiny torrent dials while many of them are downloaded.
///
/// A connection costs as much processor time as such a torrent does. So the torrent dials one peer at first.
/// That is the peer that brought the last tiny torrent, if this torrent's tracker names it too. The torrent
/// dials the others once that peer turns out to have nothing, or after kPatience.
class FirstDial : public libtorrent::torrent_plugin, public std::enable_shared_from_this<FirstDial> {
  public:
    static constexpr std::int64_t kTiny = 256 << 10;  ///< bytes, in one piece
    static constexpr std::size_t kMany = 20;
    static constexpr std::chrono::seconds kPatience{1};

    /// Null where the torrent is not tiny, or has no tracker that could name the last supplier.
    static std::shared_ptr<FirstDial> of(const libtorrent::torrent_handle& torrent,
                                         std::shared_ptr<TinyTorrents> others);

    FirstDial(libtorrent::torrent_handle torrent, std::shared_ptr<TinyTorrents> others);
    FirstDial(const FirstDial&) = delete;
    FirstDial& operator=(const FirstDial&) = delete;
    ~FirstDial() override;

    void on_state(libtorrent::torrent_status::state_t state) override;
    void on_add_peer(const libtorrent::tcp::endpoint& peer, libtorrent::peer_source_flags_t source,
                     libtorrent::add_peer_flags_t flags) override;
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
    void tick() override;

    /// Gives the torrent its limit of connections back.
    void dial_all();
    void supplied_by(const libtorrent::tcp::endpoint& peer) { others_->last_supplier = peer; }

  private:
    using Clock = std::chrono::steady_clock;

    libtorrent::torrent_handle torrent_;
    std::shared_ptr<TinyTorrents> others_;
    bool downloading_ = false;
    bool had_peers_ = false;        ///< a lower limit would throw them out
    std::optional<int> own_limit_;  ///< while it dials one peer
    Clock::time_point since_;
};

}  // namespace shoal::client
