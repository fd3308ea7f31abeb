#include "client/session/stripes/striped_torrent.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_status.hpp>
#include <optional>
#include <string>
#include <utility>

#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/paths/fast_paths.hpp"
#include "client/session/stripes/stripe_layout.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/streamed.hpp"
#include "client/session/wire/wire.hpp"
#include "common/base/log.hpp"

namespace shoal::client {
namespace {

constexpr auto kStripeConnectTimeout = std::chrono::seconds(3);
constexpr auto kStripeIdleTimeout = std::chrono::seconds(30);

/// A push reaches such a peer through a tunnel (client/push/peers/tunnels.hpp), which carries only one
/// connection.
bool is_tunnel_address(const lt::address& address) {
    return address.is_v4() && address.is_loopback() && address.to_v4().to_bytes()[1] == 83;
}

}  // namespace

/// An ordinary connection of the torrent.
class StripedTorrent::Peer : public lt::peer_plugin, public std::enable_shared_from_this<Peer> {
  public:
    Peer(lt::peer_connection_handle handle, StripedTorrent& torrent)
        : connection(std::move(handle)),
          own_host_(torrent.context_->host),
          torrent_(torrent.weak_from_this()) {}

    void add_handshake(lt::entry& handshake) override {
        handshake["m"][std::string(wire::kStripesMessage)] = std::int64_t{wire::kStripesId};
        handshake[std::string(wire::kStripeHostKey)] = own_host_;
    }
    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        const auto torrent = torrent_.lock();
        if (message != 0) return true;
        message = message_id(handshake, wire::kStripesMessage);
        if (message == 0 || torrent == nullptr) return false;
        host = {connection.remote().address(),
                handshake.dict_find_int_value(std::string(wire::kStripeHostKey))};
        torrent->peers_.push_back(shared_from_this());
        suspend_imports(torrent->set_ != nullptr);
        torrent->update_soon();
        return true;
    }
    bool on_extended(int length, int id, lt::span<const char> body) override {
        if (id != wire::kStripesId) return false;
        if (body.size() < length) return true;
        offer = wire::parse_stripes({body.data(), static_cast<std::size_t>(body.size())});
        dialled.reset();
        if (const auto torrent = torrent_.lock()) torrent->update_soon();
        return true;
    }

    /// The stripes have their own imports, of which those of the whole torrent know nothing. So the latter
    /// wait for as long as the stripes may need to replace this connection.
    void suspend_imports(bool stripes_run) {
        if (stripes_run && !suspended_) suspended_ = Clock::now();
        if (const FleetPeer* peer = FleetPeer::of(connection); peer && peer->zone)
            peer->zone->suspend(stripes_run && Clock::now() - *suspended_ < kStripeConnectTimeout);
    }

    lt::peer_connection_handle connection;
    std::uint8_t message = 0;  ///< the peer's number for the message
    StripeHost host;
    std::optional<wire::StripeOffer> offer;  ///< the peer's
    bool offered = false;                    ///< it has ours
    bool reached = false;                    ///< by any stripe
    std::optional<Clock::time_point> dialled;

  private:
    const std::int64_t own_host_;
    const std::weak_ptr<StripedTorrent> torrent_;
    std::optional<Clock::time_point> suspended_;
};

std::shared_ptr<lt::peer_plugin> StripedTorrent::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    if (is_tunnel_address(connection.remote().address())) return nullptr;
    return std::make_shared<Peer>(connection, *this);
}

void StripedTorrent::on_piece_pass(lt::piece_index_t piece) {
    if (set_) return set_->verified(piece);
    update_soon();  // no event tells that a magnet link's download was approved
}

bool StripedTorrent::on_pause() {
    paused_ = true;
    count_payload();
    stop();
    return false;
}

bool StripedTorrent::on_resume() {
    if (std::exchange(paused_, false)) restart();
    return false;
}

void StripedTorrent::on_files_checked() {
    if (!paused_) restart();
}

void StripedTorrent::restart() {
    stop();
    failed_ = false;
    totals_ = std::make_shared<StripeTotals>();  // libtorrent resets its own totals now
}

void StripedTorrent::stop() {
    set_.reset();
    for (const auto& peer : peers_) {
        peer->offered = false;
        peer->dialled.reset();
    }
}

void StripedTorrent::supervise() {
    if (!set_) return;
    if (set_->has_peers() || !peers_.empty()) last_used_ = Clock::now();
    if (set_->ended() || Clock::now() - last_used_ > kStripeIdleTimeout || !may_run(torrent_.status({}))) {
        failed_ = set_->failed();
        if (failed_)
            log::warning("an additional network thread could not use the files; continuing with one",
                         {{"torrent", torrent_.torrent_file()->name()}});
        return stop();
    }
    set_->tick();
    update();
}

void StripedTorrent::update_soon() {
    if (peers_.empty() || std::exchange(update_posted_, true)) return;
    context_->main->post([torrent = weak_from_this()](auto&, auto&) {
        const auto self = torrent.lock();
        if (!self) return;
        self->update_posted_ = false;
        self->update();
    });
}

void StripedTorrent::update() {
    std::erase_if(peers_, [](const auto& peer) {
        return peer->connection.native_handle() == nullptr || peer->connection.is_disconnecting();
    });
    if (peers_.empty()) return;
    const lt::torrent_status status = torrent_.status({});
    if (!set_ && !failed_ && may_run(status)) start(status);
    for (const auto& peer : peers_) peer->suspend_imports(set_ != nullptr);
    if (!set_ || !set_->ready()) return;
    for (const auto& peer : peers_) negotiate(*peer, status.is_seeding);
}

bool StripedTorrent::may_run(const lt::torrent_status& status) const {
    if (status.errc || (status.flags & lt::torrent_flags::paused)) return false;
    if (status.state == lt::torrent_status::seeding) return true;
    if (status.state != lt::torrent_status::downloading || (status.flags & lt::torrent_flags::upload_mode))
        return false;
    if (is_streamed(*torrent_.torrent_file())) return true;
    // A stripe would ignore the user's choice and order of files.
    const auto priorities = torrent_.get_piece_priorities();
    return std::all_of(priorities.begin(), priorities.end(),
                       [](auto priority) { return priority == lt::default_priority; });
}

void StripedTorrent::start(const lt::torrent_status& status) {
    const auto info = torrent_.torrent_file();
    const int most = max_stripes(*info);
    // Only the host whose pieces come from outside the swarm chooses the count, so that all have the same.
    const bool is_source = status.num_pieces > 0 && status.total_payload_download == 0 && is_streamed(*info);
    int count =
        status.is_seeding || is_source ? std::min(most, static_cast<int>(context_->sessions.size())) : 1;
    for (const auto& peer : peers_)
        if (peer->offer && std::ssize(peer->offer->ports) <= most)
            count = static_cast<int>(peer->offer->ports.size());
    if (count < 2) return;
    set_ = std::make_shared<StripeSet>(context_, torrent_, count, [this] { update_soon(); });
    set_->start(totals_);
    last_used_ = Clock::now();
    started_(*this);
    log::debug("dividing a torrent between network threads",
               {{"torrent", info->name()}, {"stripes", std::to_string(count)}});
}

void StripedTorrent::negotiate(Peer& peer, bool complete) {
    if (peer.connection.is_disconnecting() || may_move_soon(peer.connection)) return;
    if (set_->covers(peer.host, peer.offer && peer.offer->complete))
        return hang_up(peer.connection, lt::errors::duplicate_peer_id);
    if (!std::exchange(peer.offered, true)) {
        wire::StripeOffer offer{complete, {}};
        for (int stripe = 0; stripe < set_->count(); ++stripe)
            offer.ports.push_back(
                context_->session_of(stripe).port_at(peer.connection.local_endpoint().address()));
        send(peer.connection, wire::stripes(peer.message, offer));
    }
    peer.reached = peer.reached || set_->reaches(peer.host);
    if (complete || peer.reached || !peer.offer || std::ssize(peer.offer->ports) != set_->count()) return;
    // Only one side connects, because libtorrent would close one of two connections at random.
    if (!peer.offer->complete && context_->host > peer.host.second) return;
    if (!peer.dialled) {
        peer.dialled = Clock::now();
        set_->connect(peer.host.first, peer.offer->ports);
    } else if (Clock::now() - *peer.dialled > kStripeConnectTimeout && !std::exchange(warned_, true)) {
        log::warning(
            "a peer's additional ports are unreachable, so it gets only one network thread; choose ports "
            "with --extra-ports and open them in the firewall",
            {{"peer", peer.host.first.to_string()},
             {"ports", fmt::format("{}", fmt::join(peer.offer->ports, ","))}});
    }
}

}  // namespace shoal::client
