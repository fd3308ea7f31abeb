#include "client/session/fanout/leecher_peer.hpp"

#include <algorithm>
#include <libtorrent/entry.hpp>
#include <libtorrent/error_code.hpp>
#include <utility>

#include "client/session/fanout/fleet_peer.hpp"
#include "client/session/fanout/torrent_policy.hpp"
#include "client/session/internals/connection_state.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

void LeecherPeer::add_handshake(lt::entry& handshake) {
    skips_ = torrent_.skipped_pieces();
    if (skips_.size() > wire::kMaxSkipsBytes) return;
    lt::entry& ours = handshake[std::string(wire::kHandshakeKey)];
    ours = lt::entry(lt::entry::dictionary_type{});
    if (!skips_.empty()) ours[std::string(wire::kSkipsKey)] = skips_;
}

bool LeecherPeer::on_peer_handshake(const PeerHandshake& handshake) {
    if (!handshake.is_shoal || skips_.size() > wire::kMaxSkipsBytes) return false;
    // Hosts with different parts have little to say to each other, which would look like a failure.
    if (!handshake.origin && !(skips_.empty() && handshake.skips.empty())) return false;
    met_ = true;
    torrent_.neighbours().met();
    grace_.give();
    if (!handshake.origin) return true;
    link_.emplace(true, TorrentPolicy::now());
    torrent_.origin_is(connection_, handshake.origins_id, handshake.origin);
    return true;
}

void LeecherPeer::on_disconnect(const lt::error_code&) {
    if (link_ && link_->rationed()) torrent_.origin_is(connection_, 0, std::nullopt);
    want(false);
    if (met_) torrent_.neighbours().parted();
    met_ = false;
    link_.reset();
}

void LeecherPeer::want(bool now) {
    if (!met_ || std::exchange(wanted_, now) == now) return;
    torrent_.neighbours().wants(now);
}

bool LeecherPeer::on_unchoke() {
    // Without this libtorrent reserves many pieces of a fast peer at once, which nobody else may bring then.
    if (met_) internals::reserve_adjacent_blocks(connection_, torrent_.blocks_at_once());
    return false;
}

bool LeecherPeer::on_interested() {
    want(true);
    return false;
}

bool LeecherPeer::on_not_interested() {
    want(false);
    return false;
}

bool LeecherPeer::on_cancel(const lt::peer_request&) {
    answered();
    return false;
}

void LeecherPeer::sent_piece(const lt::peer_request&) {
    answered();
}

void LeecherPeer::answered() {
    unanswered_ = std::max(unanswered_ - 1, 0);
}

void LeecherPeer::sent_have(lt::piece_index_t) {
    const bool idle = unanswered_ == 0 && !connection_.is_choked() && connection_.is_peer_interested();
    if (met_ && idle && (!peer_.slot || peer_.slot->may_ask())) unchoke(connection_);
}

void LeecherPeer::sent_choke() {
    unanswered_ = 0;
    grace_.choked(TorrentPolicy::now());
}

void LeecherPeer::heard_have() {
    const policy::TimePoint now = TorrentPolicy::now();
    if (link_) link_->heard(now);
    if (met_) pulse_.beat(now, torrent_.neighbours().heard_have());
}

void LeecherPeer::heard() {
    const policy::TimePoint now = TorrentPolicy::now();
    if (link_) link_->heard(now);
    if (met_) pulse_.heard(now, torrent_.neighbours().haves());
}

bool LeecherPeer::on_have(lt::piece_index_t) {
    heard_have();
    return false;
}

bool LeecherPeer::on_request(const lt::peer_request&) {
    heard();
    if (!connection_.is_choked()) ++unanswered_;
    return false;
}

bool LeecherPeer::shown_everything() {
    if (!link_ || !link_->rationed()) return false;
    if (link_->swallow_have_all()) return true;
    torrent_.origin_is(connection_, 0, std::nullopt);
    return false;
}

bool LeecherPeer::on_bitfield(const lt::bitfield&) {
    return shown_everything();
}

bool LeecherPeer::on_have_all() {
    return shown_everything();
}

bool LeecherPeer::on_allowed_fast(lt::piece_index_t) {
    return link_ && link_->swallow_shortcuts();
}

bool LeecherPeer::on_piece(const lt::peer_request& block, lt::span<const char>) {
    heard();
    if (met_) torrent_.received_block(block.length);
    return false;
}

bool LeecherPeer::silent() const {
    // An origin speaks when it is our turn, and who has all that it wants (BEP 21) has nothing more to say.
    if (link_ || connection_.is_seed() || connection_.upload_only()) return false;
    return torrent_.neighbours().silent(pulse_, TorrentPolicy::now());
}

bool LeecherPeer::can_disconnect(const lt::error_code& why) {
    if (why == lt::errors::too_many_requests_when_choked)
        return !torrent_.neighbours().forgive(grace_, TorrentPolicy::now());
    // When a HAVE makes a peer a seed, libtorrent asks whether it is of any use before it looks whether this
    // host lacks that piece.
    if (why == lt::errors::uninteresting_upload_peer && connection_.is_seed()) return false;
    if (!link_ || !link_->keep()) return true;
    return why != lt::errors::uninteresting_upload_peer && why != lt::errors::timed_out_no_interest &&
           why != lt::errors::timed_out_no_request;
}

void LeecherPeer::tick() {
    if (silent()) {
        hang_up(connection_, lt::errors::timed_out_inactivity);
        return;
    }
    // libtorrent fills slots that came free every few seconds.
    if (connection_.is_choked() && connection_.is_peer_interested()) connection_.maybe_unchoke_this_peer();
    if (!link_) return;
    if (link_->rationed() && torrent_.skipped_pieces() != skips_) {
        torrent_.reconnect_as_standard(connection_);
        return;
    }
    if (link_->distrust(TorrentPolicy::now(), torrent_.idle_since(connection_.remote().address())))
        torrent_.reconnect_as_standard(connection_);
}

}  // namespace shoal::client
