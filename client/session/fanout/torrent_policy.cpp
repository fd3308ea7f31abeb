#include "client/session/fanout/torrent_policy.hpp"

#include <algorithm>
#include <chrono>
#include <libtorrent/bitfield.hpp>
#include <libtorrent/download_priority.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>

#include "client/policy/piece_book.hpp"
#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/torrent/piece_layers.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/piece_index.hpp"
#include "client/session/wire/streamed.hpp"
#include "client/session/wire/wire.hpp"
#include "manifest/draft.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

policy::Layout layout_of(const lt::torrent_info& info) {
    const auto last = info.last_piece();
    return {static_cast<std::uint32_t>(info.num_pieces()), static_cast<std::uint32_t>(info.piece_length()),
            static_cast<std::uint32_t>(info.piece_size(last))};
}

policy::HostId host_of(const lt::peer_connection_handle& peer) {
    return std::hash<std::string>()(peer.remote().address().to_string());
}

/// Whom so many hosts serve gets as much as the others: of a hundred hosts those with fewer were last.
constexpr int kEnoughNeighbours = 22;
/// Less is over before more neighbours are found.
constexpr int kManyPieces = 32;

}  // namespace

TorrentPolicy::TorrentPolicy(lt::torrent_handle torrent, std::shared_ptr<const FanOutOptions> options,
                             policy::OriginId self, std::uint64_t seed, std::shared_ptr<FanOutView> view,
                             std::shared_ptr<Uplink> uplink)
    : torrent_(std::move(torrent)),
      options_(std::move(options)),
      self_(self),
      seed_(seed),
      neighbours_(options_->neighbour_silence),
      view_(std::move(view)),
      uplink_(std::move(uplink)),
      idle_since_(now()) {
    const auto info = torrent_.torrent_file();
    if (info != nullptr && is_streamed(*info))
        streamed_ = std::make_unique<StreamedPieces>(uplink_->first_copies, layout_of(*info));
}

void TorrentPolicy::on_files_checked() {
    // libtorrent 2.0.11 also calls this when it adds the plugin, before it knows which pieces are there.
    if (checking_) return;
    begin();
    if (zone_ != nullptr) zone_->begin();
}

void TorrentPolicy::begin() {
    // A torrent that was downloaded here is checked once, before it is complete: it never rations.
    if (checked_) return;
    checked_ = true;
    begin_slots();
    idle_since_ = now();
    const auto info = torrent_.torrent_file();
    const bool one_piece = info != nullptr && info->num_pieces() == 1;
    // The whole status is much to ask for, of thousands of small torrents.
    complete_from_start_ = one_piece ? torrent_.have_piece(info->last_piece())
                                     : torrent_.status(lt::status_flags_t{}).is_seeding;
    if (!options_->ration || info == nullptr) return;
    // A rationing origin offers more pieces only after peers have announced the earlier ones.
    rations_ = complete_from_start_ && info->num_pieces() > 1 && peers_verify_each_piece(*info);
    if (info->num_pieces() == 1) {
        one_piece_ = std::make_shared<OnePieceSwarm>();
        one_piece_->queue = uplink_->queue;
    }
}

std::shared_ptr<lt::peer_plugin> TorrentPolicy::new_connection(const Connection& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    view_->connections.push_back(connection);
    if (checked_ && !std::exchange(was_connected_, true)) ration_beside_large_ones();
    if (rations_ && ration_ == nullptr) start_rationing();
    auto peer = std::make_shared<FleetPeer>(connection, weak_from_this());
    assign_roles(*peer);
    return peer->has_roles() ? peer : nullptr;
}

void TorrentPolicy::assign_roles(FleetPeer& peer) {
    // A distrusted origin is to see a standard peer.
    const bool trusted = !distrusted_.contains(peer.connection.remote().address());
    const bool leeches = !complete_from_start_ && trusted;
    if (streamed_ != nullptr) peer.streamed = std::make_unique<StreamedPeer>(peer, *this, *streamed_);
    if (options_->short_trips && one_piece_ == nullptr && (rations_ || leeches)) {
        if (slots_ == nullptr) {
            slots_ = std::make_unique<EqualSlots>(seed_);
            begin_slots();
        }
        peer.slot = std::make_unique<SlotPeer>(peer, *this, *slots_);
    }
    if (one_piece_ != nullptr) peer.one_piece = std::make_unique<OnePiecePeer>(peer.connection, one_piece_);
    if (leeches && options_->ration) peer.standard = std::make_unique<StandardPeer>(peer, *this);
    if (rations_) peer.origin = std::make_unique<OriginPeer>(peer, *this);
    if (leeches) peer.leecher = std::make_unique<LeecherPeer>(peer, *this);
    if (uplink_->zone == nullptr || uplink_->zone->own->name().empty()) return;
    if (zone_ == nullptr) {
        zone_ = std::make_shared<TorrentZone>(torrent_, self_, uplink_->zone);
        if (checked_) zone_->begin();
    }
    zone_->set_rationing(ration_ != nullptr && !ration_->released());
    peer.zone = std::make_unique<ZonePeer>(peer, *this, *zone_, trusted);
}

void TorrentPolicy::start_rationing() {
    const auto info = torrent_.torrent_file();
    // The origin of a draft is still reading the content, from its start.
    const bool draft =
        !info->v2() && info->hash_for_piece(lt::piece_index_t(0)).to_string() == manifest::kPlaceholderHash;
    policy::RationOptions rationing = options_->rationing;
    rationing.reads_for = [this](policy::PeerId peer) {
        return peers_.contains(peer) && waits_for_reads(peers_.at(peer).connection);
    };
    rationing.priority = [this] { return view_->priority.load(); };
    ration_ =
        std::make_unique<policy::Ration>(layout_of(*info), self_, draft ? policy::PieceBook::kInOrder : seed_,
                                         std::move(rationing), uplink_->window, [this] { send_decisions(); });
    publish();
}

void TorrentPolicy::ration_beside_large_ones() {
    // While others ration, libtorrent chokes nobody. The queue of slots would send it to all peers at once.
    constexpr auto kTwoTicks = std::chrono::seconds(2);
    if (one_piece_ == nullptr || !complete_from_start_ || now() - uplink_->large_rationed > kTwoTicks) return;
    one_piece_ = nullptr;
    rations_ = true;
}

void TorrentPolicy::begin_slots() {
    const auto info = torrent_.torrent_file();
    if (slots_ == nullptr || info == nullptr) return;
    slots_->begin(layout_of(*info));
    for (const lt::piece_index_t piece : info->piece_range()) {
        if (torrent_.have_piece(piece)) slots_->suppliers().verified(from_libtorrent(piece));
    }
}

void TorrentPolicy::on_piece_failed(lt::piece_index_t piece) {
    if (slots_ != nullptr) slots_->suppliers().failed(from_libtorrent(piece));
}

policy::PeerId TorrentPolicy::add_peer(const Connection& connection, policy::Ration::Kind kind, bool told,
                                       std::uint8_t dont_have_id, std::uint32_t group,
                                       std::string_view skips) {
    const lt::bitfield bits(skips.data(), static_cast<int>(skips.size() * 8));
    std::vector<bool> skipped;
    for (const bool bit : bits) skipped.push_back(bit);
    const policy::PeerId id = next_peer_++;
    peers_.emplace(id, Peer{connection, told, dont_have_id});
    ration_->peer_joined(id, kind, group, now(), host_of(connection), std::move(skipped));
    act();
    return id;
}

std::uint32_t TorrentPolicy::group_of(std::string_view zone) const {
    if (zone.empty()) return 0;
    return uplink_->zone && zone == uplink_->zone->own->name() ? policy::kOwnGroup : zone_tag::hash(zone);
}

void TorrentPolicy::remove_peer(policy::PeerId peer) {
    peers_.erase(peer);
    ration_->peer_left(peer, now());
    act();
    publish();  // without peers there are no more ticks
}

void TorrentPolicy::act() {
    send_decisions();
    if (zone_ != nullptr) zone_->set_rationing(!ration_->released());
    uplink_->window->tell();
}

void TorrentPolicy::send_decisions() {
    using What = policy::Ration::Action::What;
    for (const auto& action : ration_->take_actions()) {
        const auto found = peers_.find(action.peer);
        if (found == peers_.end()) continue;
        Peer& peer = found->second;
        if (peer.connection.native_handle() == nullptr || peer.connection.is_disconnecting()) continue;
        switch (action.what) {
            case What::kOffer:
                send(peer.connection, wire::have(action.piece));
                unchoke(peer.connection);
                break;
            case What::kWithdraw:
                if (peer.dont_have_id != 0)
                    send(peer.connection, wire::dont_have(peer.dont_have_id, action.piece));
                break;
            case What::kRelease:
                if (const FleetPeer* roles = FleetPeer::of(peer.connection); roles && roles->slot)
                    roles->slot->release();
                if (peer.told) send(peer.connection, wire::have_all());
                break;
            case What::kChoke:
                peer.connection.choke_this_peer();
                break;
            case What::kUnchoke:
                peer.connection.maybe_unchoke_this_peer();
                break;
        }
    }
}

void TorrentPolicy::note_first_copy(lt::piece_index_t piece) {
    const auto supplies = [piece](const Connection& connection) {
        const FleetPeer* const peer = FleetPeer::of(connection);
        return peer != nullptr && peer->streamed->supplies(piece);
    };
    if (!streamed_->from_peers.at(from_libtorrent(piece)) &&
        std::ranges::none_of(view_->connections, supplies))
        streamed_->copies.added(from_libtorrent(piece), now());
}

void TorrentPolicy::on_piece_pass(lt::piece_index_t piece) {
    // The pieces of a cached blob pass before the download starts, and ordinary rationing applies to them.
    if (streamed_ != nullptr && downloads_) note_first_copy(piece);
    idle_since_ = now();
    for (const Origin& origin : origins_) uplink_->origins_at_work[origin.address] = idle_since_;
    if (zone_ != nullptr) zone_->verified(from_libtorrent(piece));
    if (slots_ != nullptr) slots_->verified(from_libtorrent(piece));
    const auto info = torrent_.torrent_file();
    if (!first_block_ || !on_first_piece_ || info == nullptr || one_piece_ != nullptr) return;
    // A clock may be coarser than a piece.
    const auto took = std::max<policy::Duration>(now() - *first_block_, std::chrono::microseconds(100));
    const double pieces = static_cast<double>(received_) / info->piece_length();
    std::exchange(on_first_piece_, nullptr)(pieces / std::chrono::duration<double>(took).count());
    find_more_neighbours();
}

void TorrentPolicy::find_more_neighbours() {
    if (!options_->short_trips) return;
    if (torrent_.torrent_file()->num_pieces() < kManyPieces) return;
    // The limit is the owner's where it is not what hosts begin with.
    if (torrent_.max_connections() != options_->connections) return;
    if (torrent_.status(lt::status_flags_t{}).num_connections >= kEnoughNeighbours) return;
    // Who announces last is in nobody's list, and who announces first has a list of almost nobody.
    torrent_.set_max_connections(kEnoughNeighbours);
    torrent_.force_reannounce(0, -1, lt::torrent_handle::ignore_min_interval);
}

int TorrentPolicy::blocks_at_once() const {
    constexpr int kBlock = 16 << 10;
    const auto info = options_->short_trips ? torrent_.torrent_file() : nullptr;
    return info == nullptr ? 0 : (info->piece_length() + kBlock - 1) / kBlock;
}

void TorrentPolicy::on_state(lt::torrent_status::state_t state) {
    using Status = lt::torrent_status;
    checking_ = state == Status::checking_resume_data || state == Status::checking_files;
    downloads_ = state == Status::downloading || state == Status::downloading_metadata;
    if (zone_ != nullptr) zone_->set_complete(state == Status::seeding);
}

bool TorrentPolicy::idles() {
    const bool had_some = !view_->connections.empty();
    std::erase_if(view_->connections, [](const Connection& connection) {
        return connection.native_handle() == nullptr || connection.is_disconnecting();
    });
    // What the last ones were sent is still to be counted.
    return !downloads_ && !had_some;
}

void TorrentPolicy::tick() {
    if (idles()) return;
    if (ration_ != nullptr) {
        ration_->tick(now());
        act();
    }
    if (zone_ != nullptr) zone_->tick();
    if (slots_ != nullptr && slots_->in_use()) {
        slots_->tick();
        uplink_->choose();
    }
    const lt::torrent_status status = torrent_.status(lt::status_flags_t{});
    publish(pieces_sent(status.total_payload_upload));
}

void TorrentPolicy::origin_is(const Connection& connection, std::uint8_t message_id,
                              std::optional<policy::OriginId> origin) {
    origins_.erase(std::remove_if(origins_.begin(), origins_.end(),
                                  [&](const Origin& o) { return o.connection == connection; }),
                   origins_.end());
    if (origin) origins_.push_back({connection, connection.remote().address(), message_id, *origin});
    tell_origins();
}

policy::TimePoint TorrentPolicy::idle_since(const lt::address& origin) const {
    const auto other = uplink_->origins_at_work.find(origin);
    return other == uplink_->origins_at_work.end() ? idle_since_ : std::max(idle_since_, other->second);
}

std::string TorrentPolicy::skipped_pieces() const {
    const auto priorities = torrent_.get_piece_priorities();
    if (!std::ranges::contains(priorities, lt::dont_download)) return {};
    lt::bitfield bits(static_cast<int>(priorities.size()), false);
    for (int piece = 0; piece < bits.size(); ++piece)
        if (priorities[static_cast<std::size_t>(piece)] == lt::dont_download) bits.set_bit(piece);
    return {bits.data(), (priorities.size() + 7) / 8};
}

void TorrentPolicy::tell_origins() {
    for (const Origin& to : origins_) {
        if (to.message_id == 0) continue;
        std::vector<policy::OriginId> others;
        for (const Origin& other : origins_) {
            if (other.id != to.id) others.push_back(other.id);
        }
        send(to.connection, wire::origins(to.message_id, others));
    }
}

void TorrentPolicy::reconnect_as_standard(const Connection& connection) {
    const lt::tcp::endpoint remote = connection.remote();
    distrusted_.insert(remote.address());
    const bool outgoing = connection.is_outgoing();
    hang_up(connection, lt::errors::timed_out_inactivity);
    // Of an incoming connection only the peer knows where it listens; the tracker will say.
    if (outgoing) torrent_.connect_peer(remote);
}

double TorrentPolicy::pieces_sent(std::int64_t uploaded) {
    const auto info = torrent_.torrent_file();
    if (info == nullptr) return 0;
    const std::int64_t since = uploaded - std::exchange(uploaded_, uploaded);
    return static_cast<double>(std::max<std::int64_t>(since, 0)) / info->piece_length();
}

void TorrentPolicy::publish(double pieces_sent) {
    (one_piece_ != nullptr ? uplink_->single_pieces_sent : uplink_->pieces_sent) += pieces_sent;
    const Lock lock(view_->mutex);
    if (ration_ != nullptr) {
        view_->ration = ration_->status();
        if (!view_->ration->released) uplink_->choose();
        if (!view_->ration->released && torrent_.torrent_file()->num_pieces() > 1)
            uplink_->large_rationed = now();
    }
    view_->hidden_seeds = zone_ == nullptr ? 0 : zone_->hidden_seeds();
    if (zone_ != nullptr) view_->slow_suppliers = zone_->slow_suppliers();
    view_->rationing_origins = static_cast<int>(origins_.size());
    for (const Origin& origin : origins_)
        view_->origins_at_work = std::max(view_->origins_at_work, idle_since(origin.address));
}

}  // namespace shoal::client
