#include "client/session/fanout/torrent_zone.hpp"

#include <algorithm>
#include <functional>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <utility>
#include <vector>

#include "client/session/fanout/zone_peer.hpp"
#include "client/session/wire/connection.hpp"
#include "common/base/log.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

/// How long a host waits for handshakes, and for a local peer, before it downloads from another zone.
constexpr auto kSettleTimeout = std::chrono::milliseconds(250);
/// A host whose link is full may drop a SYN, which is repeated after a second.
constexpr int kMaxSettleWaits = 6;

}  // namespace

TorrentZone::TorrentZone(lt::torrent_handle torrent, policy::HostId self,
                         std::shared_ptr<SessionZone> session)
    : torrent_(std::move(torrent)),
      self_(self),
      session_(std::move(session)),
      member_(self, std::bind_front(&TorrentZone::has, this)) {}

void TorrentZone::begin() {
    const auto info = torrent_.torrent_file();
    if (info == nullptr) return;
    const lt::torrent_status status = torrent_.status(lt::torrent_handle::query_pieces);
    pieces_ = status.pieces;
    pieces_.resize(info->num_pieces(), false);
    member_.begin(static_cast<std::uint32_t>(pieces_.size()), zone_tag::hash(own().routed_name()),
                  static_cast<std::uint32_t>(info->piece_length()));
    set_complete(status.is_seeding);
}

void TorrentZone::set_complete(bool complete) {
    complete_ = complete;
    member_.set_complete(complete);
    update_selection();
    act();
}

void TorrentZone::update_selection() {
    if (complete_ || pieces_.empty()) return;
    std::vector<bool> unwanted;
    for (const lt::download_priority_t priority : torrent_.get_piece_priorities())
        unwanted.push_back(priority == lt::dont_download);
    member_.imports().set_unwanted(std::move(unwanted));
}

void TorrentZone::verified(policy::PieceIndex piece) {
    if (static_cast<int>(piece) >= pieces_.size()) return;
    pieces_.set_bit(static_cast<int>(piece));
    member_.verified(piece, policy::TimePoint::clock::now());
    act();
}

void TorrentZone::set_rationing(bool rationing) {
    if (std::exchange(rationing_, rationing) && !rationing) member_.grants().forget_exports();
}

void TorrentZone::tick() {
    if (member_.imports().has_remotes()) update_selection();
    const std::uint64_t before = std::exchange(received_at_last_tick_, session_->received);
    member_.compare_suppliers(policy::TimePoint::clock::now(), session_->received - before,
                              [this](policy::PeerId peer) { return peers_.at(peer)->has_backlog(); });
    const bool transfers = std::exchange(blocks_at_last_tick_, session_->blocks) != session_->blocks;
    for (const policy::PeerId stalled : member_.tick(policy::TimePoint::clock::now(), transfers))
        if (const auto found = peers_.find(stalled); found != peers_.end())
            hang_up(found->second->connection(), lt::errors::timed_out_inactivity);
    act();
}

policy::PeerId TorrentZone::connecting(const IpAddress& address) {
    handshakes_[next_peer_] = own().is_probably_local(address);
    return next_peer_++;
}

void TorrentZone::connected(policy::PeerId id, ZonePeer* peer) {
    handshakes_.erase(id);
    if (peer != nullptr) peers_.emplace(id, peer);
    if (!settled_ && !settle_timer_ && peer != nullptr && peer->is_remote()) wait_to_settle();
    settle_if_ready();
}

void TorrentZone::wait_to_settle() {
    settle_timer_.emplace(*session_->context, kSettleTimeout);
    settle_timer_->async_wait([zone = weak_from_this()](const boost::system::error_code& cancelled) {
        const auto self = zone.lock();
        if (self == nullptr || cancelled || self->settled_) return;
        const bool awaits_local =
            !self->member_.has_local_peers() &&
            std::ranges::any_of(self->handshakes_, [](const auto& one) { return one.second; });
        awaits_local && ++self->settle_waits_ < kMaxSettleWaits ? self->wait_to_settle() : self->settle();
    });
}

void TorrentZone::settle_if_ready() {
    const bool expects_local_peer = own().has_other_hosts && !member_.has_local_peers();
    if (!settled_ && handshakes_.empty() && !peers_.empty() && !expects_local_peer) settle();
}

void TorrentZone::settle() {
    settled_ = true;
    settle_timer_.reset();
    member_.settle();
    act();
}

void TorrentZone::left(policy::PeerId id) {
    peers_.erase(id);
    member_.left(id, policy::TimePoint::clock::now());
    act();
}

void TorrentZone::act() {
    const policy::ZoneOutbox messages = member_.decide(policy::TimePoint::clock::now());
    // A write that fails ends its connection later, so this map does not change meanwhile.
    if (const policy::ZoneMode mode = member_.mode(); std::exchange(mode_, mode) != mode) {
        for (const auto& [id, peer] : peers_) peer->apply_mode();
        if (mode == policy::ZoneMode::kOpen && member_.has_local_peers())
            log::info("the peers of this zone supply nothing; downloading from other zones for a while",
                      {{"zone", own().name()}});
    }
    if (const auto leader = member_.leader(); std::exchange(leader_, leader) != leader)
        for (const auto& [id, peer] : peers_) peer->set_leader(id == leader);
    for (const auto& [to, message] : messages)
        if (const auto found = peers_.find(to); found != peers_.end()) found->second->send(message);
}

bool TorrentZone::has(policy::PeerId peer, policy::PieceIndex piece) const {
    const int index = static_cast<int>(piece);
    if (index < 0 || index >= pieces_.size()) return false;
    if (peer == policy::kThisHost) return pieces_[index];
    const auto found = peers_.find(peer);
    return found != peers_.end() && found->second->has(piece);
}

SlowSuppliers TorrentZone::slow_suppliers() {
    SlowSuppliers found{.includes_this_host = member_.is_slow(policy::kThisHost)};
    std::vector<policy::PeerId> slow;
    std::vector<policy::PeerId> others;
    for (const auto& [id, peer] : peers_) (is_slow_or_silent(id) ? slow : others).push_back(id);
    for (int piece = 0; !slow.empty() && piece < pieces_.size(); ++piece) {
        const auto holds = [&](policy::PeerId id) {
            return peers_.at(id)->holds(static_cast<policy::PieceIndex>(piece));
        };
        const auto holder = pieces_[piece] ? slow.end() : std::ranges::find_if(slow, holds);
        if (holder == slow.end() || std::ranges::any_of(others, holds)) continue;
        ++found.exclusive_pieces;
        if (member_.is_slow(*holder)) found.example = peers_.at(*holder)->address();
    }
    return found;
}

int TorrentZone::hidden_seeds() const {
    return static_cast<int>(
        std::ranges::count_if(peers_, [](const auto& entry) { return entry.second->is_hidden_seed(); }));
}

}  // namespace shoal::client
