#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "client/session/small_torrents/known_supplier.hpp"

namespace shoal::client {

/// Inside client/session only: whom a tiny torrent dials while many of them are downloaded.
///
/// A connection costs as much processor time as such a torrent does. So the torrent dials one peer at first.
/// That is the peer that KnownSupplier remembers, if this torrent's tracker names it too. The torrent
/// dials the others once that peer turns out to have nothing, or after kPatience.
class FirstDial : public KnownSupplier {
  public:
    static constexpr std::int64_t kTiny = 256 << 10;  ///< bytes, in one piece
    static constexpr std::chrono::seconds kPatience{1};

    /// Null where the torrent is not tiny, or has no tracker that could name the last supplier.
    static std::shared_ptr<FirstDial> of(const libtorrent::torrent_handle& torrent,
                                         std::shared_ptr<SmallTorrents> others);

    using KnownSupplier::KnownSupplier;
    ~FirstDial() override;

    void on_state(libtorrent::torrent_status::state_t state) override;
    void on_add_peer(const libtorrent::tcp::endpoint& peer, libtorrent::peer_source_flags_t source,
                     libtorrent::add_peer_flags_t flags) override;
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
    void tick() override;
    void on_empty_peer() override { dial_all(); }

  private:
    /// Gives the torrent its limit of connections back.
    void dial_all();

    bool had_peers_ = false;        ///< a lower limit would throw them out
    std::optional<int> own_limit_;  ///< while it dials one peer
    Clock::time_point since_;
};

}  // namespace shoal::client
