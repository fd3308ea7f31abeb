#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_connection_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "client/policy/ration.hpp"
#include "client/session/fanout/equal_slots.hpp"
#include "client/session/fanout/fan_out.hpp"
#include "client/session/fanout/neighbours.hpp"
#include "client/session/fanout/streamed_peer.hpp"
#include "client/session/fanout/torrent_zone.hpp"
#include "client/session/small_torrents/one_piece_peer.hpp"
#include "client/session/small_torrents/upload_queue.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// What other threads may see of a torrent.
struct FanOutView {
    std::atomic<int> priority = 0;
    /// For the network thread only. Some may have ended.
    std::vector<libtorrent::peer_connection_handle> connections;
    Mutex mutex;
    std::optional<policy::Ration::Status> ration SHOAL_GUARDED_BY(mutex);
    int rationing_origins SHOAL_GUARDED_BY(mutex) = 0;  ///< connected; they hide what they have
    int hidden_seeds SHOAL_GUARDED_BY(mutex) = 0;       ///< see TorrentZone
    SlowSuppliers slow_suppliers SHOAL_GUARDED_BY(mutex);
    policy::TimePoint origins_at_work SHOAL_GUARDED_BY(mutex){};  ///< see TorrentStatus
};

/// What the torrents of a session do with its uplink. On libtorrent's network thread alone. Torrents report
/// here, so that thousands of idle ones cost the session nothing.
struct Uplink {
    std::shared_ptr<UploadQueue> queue = std::make_shared<UploadQueue>();
    std::shared_ptr<policy::LinkWindow> window = std::make_shared<policy::LinkWindow>();
    std::shared_ptr<policy::FirstCopies::Link> first_copies = std::make_shared<policy::FirstCopies::Link>();
    std::shared_ptr<SessionZone> zone;  ///< null: the host has none
    /// When a piece last came of any torrent that the origin at this address rations.
    std::map<libtorrent::address, policy::TimePoint> origins_at_work;
    /// When a torrent of several pieces was last seen to ration; at most a tick ago while one does.
    policy::TimePoint large_rationed{};
    bool chooses = false;             ///< one of them chose itself whom it serves, since the session looked
    std::function<void()> on_choice;  ///< called when that becomes so
    double pieces_sent = 0;           ///< since the session looked
    double single_pieces_sent = 0;    ///< the same, of torrents that have one piece only

    void choose() {
        if (!std::exchange(chooses, true) && on_choice) on_choice();
    }
};

/// One torrent's part of the plugin: the origin's ration, or the leecher's links to rationing origins. Which
/// it is shows when the files were checked, after the first connections; so both sides are here, and what
/// they know of peers is in classes of their own. All of it runs on libtorrent's network thread.
class TorrentPolicy : public libtorrent::torrent_plugin, public std::enable_shared_from_this<TorrentPolicy> {
  public:
    using Connection = libtorrent::peer_connection_handle;

    /// @param options  of all torrents of the session
    TorrentPolicy(libtorrent::torrent_handle torrent, std::shared_ptr<const FanOutOptions> options,
                  policy::OriginId self, std::uint64_t seed, std::shared_ptr<FanOutView> view,
                  std::shared_ptr<Uplink> uplink);

    /// @param call  with the pieces a second that came since the first block, before the others can ask for
    ///              the first piece
    void on_first_piece(std::function<void(double)> call) { on_first_piece_ = std::move(call); }
    /// Decides once, from the pieces that the torrent has now, whether it is an origin or a leecher.
    void begin();

    std::shared_ptr<libtorrent::peer_plugin> new_connection(const Connection& connection) override;
    void on_files_checked() override;
    void on_piece_pass(libtorrent::piece_index_t piece) override;
    void on_piece_failed(libtorrent::piece_index_t piece) override;
    void on_state(libtorrent::torrent_status::state_t state) override;
    void tick() override;

    /// What is now, for the policy: read once an event.
    [[nodiscard]] static policy::TimePoint now() { return policy::TimePoint::clock::now(); }

    // The origin's side, called by OriginPeer.
    [[nodiscard]] policy::Ration* ration() { return ration_.get(); }
    [[nodiscard]] policy::OriginId self() const { return self_; }
    policy::PeerId add_peer(const Connection& connection, policy::Ration::Kind kind, bool told,
                            std::uint8_t dont_have_id, std::uint32_t group, std::string_view skips = {});
    /// Returns the group of Ration::peer_joined() for a peer's zone, which may be empty.
    [[nodiscard]] std::uint32_t group_of(std::string_view zone) const;
    void remove_peer(policy::PeerId peer);
    /// Sends what the ration decided, and what others did in its event. Not from within libtorrent's sending
    /// of a block: a choke there would change the queue that it walks.
    void act();

    // The leecher's side, called by LeecherPeer.
    /// A block came from a shoal peer.
    void received_block(int bytes) {
        if (!first_block_) first_block_ = now();
        received_ += bytes;
    }
    /// @param origin  nothing: the connection ended or was released
    void origin_is(const Connection& connection, std::uint8_t message_id,
                   std::optional<policy::OriginId> origin);
    /// Returns the bitfield of the pieces that this host does not take, or nothing if it takes all.
    [[nodiscard]] std::string skipped_pieces() const;
    [[nodiscard]] bool wants_everything() const { return skipped_pieces().empty(); }
    /// Since when this torrent got nothing, nor another one that this origin serves first.
    [[nodiscard]] policy::TimePoint idle_since(const libtorrent::address& origin) const;
    void reconnect_as_standard(const Connection& connection);

    /// It chooses itself whom it serves: libtorrent chokes nobody.
    void chooses() { uplink_->choose(); }
    [[nodiscard]] Neighbours& neighbours() { return neighbours_; }
    /// Who downloads keeps its uplink for its own neighbours while they wait (see StandardPeer); who is
    /// complete serves everybody.
    [[nodiscard]] bool own_neighbours_wait() const { return downloads_ && neighbours_.any_wants(); }
    /// Blocks to reserve at a peer of ours at a time; 0: as libtorrent does.
    [[nodiscard]] int blocks_at_once() const;

  private:
    struct Peer {
        Connection connection;
        bool told;                  ///< that this origin rations
        std::uint8_t dont_have_id;  ///< 0: it has no lt_donthave
    };
    struct Origin {
        Connection connection;
        libtorrent::address address;
        std::uint8_t message_id;
        policy::OriginId id;
    };

    /// It downloads nothing, and had no peer since the last tick.
    [[nodiscard]] bool idles();
    /// Before the first connection of a torrent of one piece.
    void ration_beside_large_ones();
    void start_rationing();
    void assign_roles(FleetPeer& peer);
    void note_first_copy(libtorrent::piece_index_t piece);
    void send_decisions();
    /// Once the manifest is here, and what of the content.
    void begin_slots();
    void find_more_neighbours();
    void tell_origins();
    void publish(double pieces_sent = 0);
    /// Since the last call. @param uploaded  bytes of content, ever
    [[nodiscard]] double pieces_sent(std::int64_t uploaded);

    libtorrent::torrent_handle torrent_;
    std::shared_ptr<const FanOutOptions> options_;
    policy::OriginId self_;
    std::uint64_t seed_;
    Neighbours neighbours_;
    std::shared_ptr<TorrentZone> zone_;         ///< from the first connection on, if the host has a zone
    std::unique_ptr<EqualSlots> slots_;         ///< from the first connection on
    std::unique_ptr<StreamedPieces> streamed_;  ///< null for other torrents
    std::shared_ptr<FanOutView> view_;
    std::shared_ptr<Uplink> uplink_;
    std::shared_ptr<OnePieceSwarm> one_piece_;    ///< null: it has more
    std::function<void(double)> on_first_piece_;  ///< until it was called
    std::optional<policy::TimePoint> first_block_;
    std::int64_t received_ = 0;  ///< bytes since then
    bool complete_from_start_ = false;
    bool checking_ = true;
    bool checked_ = false;
    bool rations_ = false;
    bool was_connected_ = false;
    bool downloads_ = false;
    /// From the first connection on: most torrents of a daemon idle.
    std::unique_ptr<policy::Ration> ration_;
    std::unordered_map<policy::PeerId, Peer> peers_;
    policy::PeerId next_peer_ = 1;
    std::vector<Origin> origins_;
    std::set<libtorrent::address> distrusted_;
    policy::TimePoint idle_since_;
    std::int64_t uploaded_ = 0;  ///< bytes
};

}  // namespace shoal::client
