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

void HaveBatches::hold(const std::function<std::optional<policy::ZoneId>(policy::PeerId)>& wait_of) {
    std::erase_if(open_, [&](policy::PeerId peer) {
        const auto zone = wait_of(peer);
        if (!zone || !holds_.at(peer).hold()) return false;
        turns_.waits(peer, *zone);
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
