#include "client/session/paths/card_traffic.hpp"

#include <algorithm>
#include <libtorrent/peer_connection_handle.hpp>
#include <utility>

#include "client/session/wire/endpoint.hpp"

namespace shoal::client {
namespace lt = libtorrent;

class CardTraffic::Peer : public lt::peer_plugin {
  public:
    Peer(lt::peer_connection_handle connection, CardTraffic& traffic)
        : connection_(std::move(connection)), traffic_(traffic) {}

    bool on_handshake(lt::span<const char>) override {
        counter_ = traffic_.counter_at(from_libtorrent(connection_.local_endpoint().address(), 0).address);
        return counter_ != nullptr;
    }
    bool on_piece(const lt::peer_request&, lt::span<const char> block) override {
        if (counter_ != nullptr) counter_->received += static_cast<std::uint64_t>(block.size());
        return false;
    }
    void sent_payload(int bytes) override {
        if (counter_ != nullptr) counter_->sent += static_cast<std::uint64_t>(bytes);
    }

  private:
    lt::peer_connection_handle connection_;
    CardTraffic& traffic_;
    Counter* counter_ = nullptr;
};

std::shared_ptr<lt::peer_plugin> CardTraffic::new_connection(const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent ||
        !has_several_interfaces(cards_->current()->cards))
        return nullptr;
    return std::make_shared<Peer>(connection, *this);
}

CardTraffic::Counter* CardTraffic::counter_at(const IpAddress& local) {
    const auto own = cards_->current();
    const Card* const card = card_with(own->cards, local);
    if (card == nullptr) return nullptr;
    const Lock lock(mutex_);
    Counter& counter = counters_[local];
    counter.card = *card;
    return &counter;
}

std::vector<CardUse> CardTraffic::totals() const {
    std::vector<CardUse> used;
    const Lock lock(mutex_);
    for (const auto& [address, counter] : counters_) {
        const Card& card = counter.card;
        if (counter.sent + counter.received > 0)
            used.push_back(
                {card.interface, card.subnet().to_string(), card.mbit, counter.sent, counter.received});
    }
    std::ranges::stable_sort(used, std::greater(),
                             [](const CardUse& use) { return use.sent + use.received; });
    return used;
}

}  // namespace shoal::client
