#include "client/session/paths/host_cards.hpp"

#include <utility>

namespace shoal::client {

HostCards::HostCards(SessionProfile profile) : profile_(std::move(profile)) {
    refresh(Clock::now());
}

std::shared_ptr<const HostCards::Snapshot> HostCards::current() const {
    const Lock lock(mutex_);
    return current_;
}

bool HostCards::refresh(Clock::time_point now) {
    if (now < next_refresh_) return false;
    next_refresh_ = now + std::chrono::seconds(2);
    std::vector<InterfaceAddress> addresses = interface_addresses();
    // Each container that starts or stops would otherwise be a change.
    std::erase_if(addresses, [](const InterfaceAddress& own) { return is_link_local(own.address); });
    for (InterfaceAddress& own : addresses) own.has_carrier = own.has_carrier || own.is_container_bridge;
    if (addresses == current()->addresses) return false;
    // Reading a speed may wait for the card's firmware, so it is done only after a change.
    std::vector<Card> cards = network_cards(profile_, addresses);
    const Lock lock(mutex_);
    current_ = std::make_shared<const Snapshot>(Snapshot{std::move(addresses), std::move(cards)});
    return true;
}

}  // namespace shoal::client
