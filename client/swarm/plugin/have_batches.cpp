#include "client/swarm/plugin/have_batches.hpp"

namespace shoal::client {

void HaveBatches::add(policy::PeerId peer, const libtorrent::peer_connection_handle& connection) {
    holds_.emplace(peer, connection);
    open_.push_back(peer);
}

void HaveBatches::remove(policy::PeerId peer) {
    holds_.erase(peer);
    std::erase(open_, peer);
    std::erase(held_, peer);
}

void HaveBatches::hold(const std::function<bool(policy::PeerId)>& is_idle) {
    std::erase_if(open_, [&](policy::PeerId peer) {
        if (!is_idle(peer) || !holds_.at(peer).hold()) return false;
        held_.push_back(peer);
        return true;
    });
}

void HaveBatches::release(policy::PeerId peer) {
    if (std::erase(held_, peer) == 0) return;
    open_.push_back(peer);
    holds_.at(peer).release();
}

void HaveBatches::release_next() {
    for (std::size_t told = 0; told < kToldAtOnce && !held_.empty(); ++told) release(held_.front());
}

void HaveBatches::release_all() {
    while (!held_.empty()) release(held_.front());
}

}  // namespace shoal::client
