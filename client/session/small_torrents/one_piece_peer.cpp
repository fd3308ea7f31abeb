#include "client/session/small_torrents/one_piece_peer.hpp"

#include <libtorrent/error_code.hpp>

namespace shoal::client {
namespace lt = libtorrent;

void OnePiecePeer::count() {
    if (!std::exchange(counted_, true)) ++*swarm_->copies;
}

void OnePiecePeer::uncount() {
    if (!has_it_ && !takes_it_ && std::exchange(counted_, false)) --*swarm_->copies;
}

void OnePiecePeer::has_it() {
    has_it_ = true;
    count();
}

void OnePiecePeer::end_slot() {
    if (std::exchange(served_, false)) swarm_->queue->ended(host_);
}

bool OnePiecePeer::on_interested() {
    // libtorrent unchokes it right after this where a slot is free.
    swarm_->queue->add(host_, connection_, swarm_->copies);
    return false;
}

bool OnePiecePeer::on_have(lt::piece_index_t) {
    has_it();
    if (!connection_.is_choked()) connection_.choke_this_peer();
    swarm_->queue->serve();
    return false;
}

bool OnePiecePeer::on_have_all() {
    has_it();
    return false;
}

bool OnePiecePeer::on_bitfield(const lt::bitfield& pieces) {
    if (pieces.all_set()) has_it();
    return false;
}

void OnePiecePeer::sent_unchoke() {
    count();
    takes_it_ = false;
    if (!std::exchange(served_, true)) swarm_->queue->began(host_);
}

void OnePiecePeer::sent_payload(int) {
    takes_it_ = true;
}

void OnePiecePeer::sent_choke() {
    end_slot();
    uncount();
    // libtorrent gives its slots to others every few seconds: it waits again.
    if (has_it_ || !connection_.is_peer_interested()) return;
    if (takes_it_)
        swarm_->queue->add_begun(host_, connection_);
    else
        swarm_->queue->add(host_, connection_, swarm_->copies);
}

void OnePiecePeer::on_disconnect(const lt::error_code&) {
    end_slot();
    uncount();
    swarm_->queue->serve();
}

}  // namespace shoal::client
