#include "client/session/fanout/have_batches.hpp"

namespace shoal::client {

void HaveBatches::add(policy::PeerId peer, const libtorrent::peer_connection_handle& connection) {
    holds_.emplace(peer, connection);
    open_.push_back(peer);
}

void HaveBatches::remove(policy::PeerId peer) {
    holds_.erase(peer);
    std::erase(open_, peer);
    turns_.forget(peer);
}

void HaveBatches::hold(const std::function<bool(policy::PeerId)>& is_idle) {
    std::erase_if(open_, [&](policy::PeerId peer) {
        if (!is_idle(peer) || !holds_.at(peer).hold()) return false;
        turns_.waits(peer);
        return true;
    });
}

void HaveBatches::open(policy::PeerId peer) {
    open_.push_back(peer);
    holds_.at(peer).release();
}

void HaveBatches::release(policy::PeerId peer) {
    if (turns_.forget(peer)) open(peer);
}

void HaveBatches::release_due() {
    while (const auto peer = turns_.take_due()) open(*peer);
}

}  // namespace shoal::client
