#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/socket.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/session/internals/dial_now.hpp"

namespace shoal::client {

/// What the small torrents of a session know of each other. On libtorrent's network thread alone.
struct SmallTorrents {
    struct Supplier {
        libtorrent::tcp::endpoint peer;
        std::chrono::steady_clock::time_point at;
    };

    std::size_t downloading = 0;       ///< without the private ones
    std::size_t tiny_downloading = 0;  ///< those with FirstDial, private or not
    /// By the URL of the torrent's first tracker. Private torrents have entries of their own.
    std::map<std::string, Supplier> last_suppliers;
};

/// Inside client/session only: a small torrent dials the peer that brought the last one, and does not wait
/// for its tracker's answer. That saves the round trips of an announce, and works while the tracker is down.
///
/// A dial tells the peer the info-hash. So both torrents must have the same tracker, and neither may be
/// private (BEP 27). A peer that does not have the torrent is forgotten until somebody names it.
class KnownSupplier : public DialNow, public std::enable_shared_from_this<KnownSupplier> {
  public:
    static constexpr std::int64_t kSmall = 32 << 20;  ///< bytes
    /// So many torrents keep the link busy while others wait for their announces.
    static constexpr std::size_t kMany = 20;
    static constexpr std::chrono::minutes kRemembered{10};

    /// Null where the torrent is not small, is private, or has no tracker.
    static std::shared_ptr<KnownSupplier> of(const libtorrent::torrent_handle& torrent,
                                             std::shared_ptr<SmallTorrents> others);

    KnownSupplier(libtorrent::torrent_handle torrent, std::shared_ptr<SmallTorrents> others);
    KnownSupplier(const KnownSupplier&) = delete;
    KnownSupplier& operator=(const KnownSupplier&) = delete;
    ~KnownSupplier() override;

    void on_state(libtorrent::torrent_status::state_t state) override;
    void on_files_checked() override;
    void on_piece_pass(libtorrent::piece_index_t piece) override;
    void on_add_peer(const libtorrent::tcp::endpoint& peer, libtorrent::peer_source_flags_t source,
                     libtorrent::add_peer_flags_t flags) override;
    std::shared_ptr<libtorrent::peer_plugin> new_connection(
        const libtorrent::peer_connection_handle& connection) override;

    void block_came_from(const libtorrent::tcp::endpoint& peer) { sender_ = peer; }
    /// Was this peer dialled only because it brought another torrent? True once at most.
    bool end_guess(const libtorrent::tcp::endpoint& peer);
    /// A peer that this torrent dialled has no piece.
    virtual void on_empty_peer() {}

  protected:
    using Clock = std::chrono::steady_clock;

    [[nodiscard]] const libtorrent::torrent_handle& torrent() const { return torrent_; }
    [[nodiscard]] SmallTorrents& others() const { return *others_; }
    [[nodiscard]] bool is_downloading() const { return downloading_; }
    [[nodiscard]] std::optional<libtorrent::tcp::endpoint> last_supplier() const;

  private:
    void dial_now(const libtorrent::tcp::endpoint& peer);

    libtorrent::torrent_handle torrent_;
    std::shared_ptr<SmallTorrents> others_;
    std::string key_;                                  ///< in SmallTorrents::last_suppliers
    std::optional<libtorrent::tcp::endpoint> sender_;  ///< of the last block, of the peers that were dialled
    std::optional<libtorrent::tcp::endpoint> guess_;   ///< until it has answered, or somebody names it
    bool private_ = false;  ///< only as a FirstDial; it remembers its supplier, but never guesses
    bool downloading_ = false;
};

}  // namespace shoal::client
