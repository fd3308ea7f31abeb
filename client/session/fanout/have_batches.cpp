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

void HaveBatches::hold(const std::function<Activity(policy::PeerId)>& activity_of) {
    std::erase_if(open_, [&](policy::PeerId peer) {
        const auto [is_idle, imports_into] = activity_of(peer);
        if (!(is_idle || imports_into) || !holds_.at(peer).hold()) return false;
        if (imports_into)
            turns_.importer_waits(peer, *imports_into);
        else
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
