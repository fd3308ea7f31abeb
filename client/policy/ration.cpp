#include "client/policy/ration.hpp"

#include <utility>

#include "client/policy/ration_state.hpp"

namespace shoal::policy {

Ration::Ration(Layout layout, OriginId self, std::uint64_t seed, const RationOptions& options)
    : Ration(layout, self, seed, options, std::make_shared<LinkWindow>(), nullptr) {}
Ration::Ration(Layout layout, OriginId self, std::uint64_t seed, const RationOptions& options,
               std::shared_ptr<LinkWindow> link, std::function<void()> on_turn)
    : state_(std::make_unique<State>(layout, self, seed, options, std::move(link), std::move(on_turn))) {}
Ration::~Ration() = default;

void Ration::peer_joined(PeerId peer, Kind kind, std::uint32_t group, TimePoint now, HostId host,
                         std::vector<bool> skips) {
    state_->join(peer, kind, group, host, std::move(skips), now);
}
void Ration::peer_left(PeerId peer, TimePoint now) {
    state_->leave(peer, now);
}
void Ration::peer_has(PeerId peer, PieceIndex piece, TimePoint now) {
    state_->has(peer, {&piece, 1}, now);
}
void Ration::peer_has(PeerId peer, std::span<const PieceIndex> pieces, TimePoint now) {
    state_->has(peer, pieces, now);
}
void Ration::peer_has_all(PeerId peer, TimePoint now) {
    state_->has_all(peer, now);
}
void Ration::peer_lost(PeerId peer, PieceIndex piece, TimePoint now) {
    state_->lost(peer, piece, now);
}
Ration::Answer Ration::request(PeerId peer, PieceIndex piece, TimePoint now) {
    return state_->request(peer, piece, now);
}
void Ration::sent(PeerId peer, PieceIndex piece, std::uint32_t bytes, TimePoint now) {
    state_->sent(peer, piece, bytes, now);
}
void Ration::origins_reported(PeerId peer, std::vector<OriginId> others, TimePoint now) {
    state_->report(peer, std::move(others), now);
}
void Ration::tick(TimePoint now) {
    state_->tick(now);
}
std::vector<Ration::Action> Ration::take_actions() {
    return std::exchange(state_->actions, {});
}
bool Ration::released() const {
    return state_->released;
}
Ration::Status Ration::status() const {
    return state_->status();
}

}  // namespace shoal::policy
