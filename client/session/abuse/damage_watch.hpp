#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include <libtorrent/extensions.hpp>
#include <libtorrent/io_context.hpp>
#include <libtorrent/peer_connection_handle.hpp>

#include "client/policy/peer_ban.hpp"
#include "client/session/abuse/damage_log.hpp"

namespace shoal::client {

/// Handles the damaged pieces of one torrent.
///
/// libtorrent disconnects the only sender of such a piece, and bans it for ever. This plugin lifts that ban,
/// connects again, and applies policy::PeerBan instead. It reports the piece to its sender, and exchanges
/// PieceChecksums if the torrent has them. Web seeds are left to libtorrent.
class DamageWatch : public libtorrent::torrent_plugin, public std::enable_shared_from_this<DamageWatch> {
  public:
    DamageWatch(libtorrent::torrent_handle torrent, libtorrent::io_context& context,
                std::shared_ptr<DamageLog> log)
        : torrent_(std::move(torrent)), context_(context), log_(std::move(log)) {}

    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;
    void on_piece_failed(libtorrent::piece_index_t piece) override;
    void tick() override;

  private:
    class Peer;

    [[nodiscard]] bool is_banned(const libtorrent::tcp::endpoint& peer) const;
    /// Logs the piece whose senders have been recorded.
    void publish();
    void reconnect_senders();

    libtorrent::torrent_handle torrent_;
    libtorrent::io_context& context_;
    std::shared_ptr<DamageLog> log_;
    std::optional<DamagedPiece> current_;
    // Both by the peer's listening endpoint, or with port 0 if that is unknown.
    std::map<libtorrent::tcp::endpoint, policy::PeerBan> senders_;
    /// A report may be lost with the connection, so it is repeated on the next one.
    std::map<libtorrent::tcp::endpoint, std::uint32_t> reports_;
    bool received_ = false;  ///< a block, since the last tick
    policy::TimePoint last_block_{};
};

}  // namespace shoal::client
