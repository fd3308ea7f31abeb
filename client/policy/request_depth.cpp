#include "client/policy/request_depth.hpp"

#include <algorithm>

#include "client/policy/served_peers.hpp"
#include "client/policy/wanted_pieces.hpp"

namespace shoal::policy {
namespace {

constexpr Duration kShortestHorizon = std::chrono::milliseconds(10);
/// A supplier may have to wait for a core. It is asked for at least what the host receives in this time.
constexpr Duration kReserve = std::chrono::milliseconds(2);
constexpr Duration kProbeLost = std::chrono::seconds(5);

}  // namespace

void RequestDepth::begin(const Layout& layout) {
    half_a_piece_ = layout.piece_size / WantedPieces::kBlock / 2;
}

void RequestDepth::asked(Block block, TimePoint now) {
    if (!probe_ || now - probe_->asked > kProbeLost) probe_ = {block, now};
}

void RequestDepth::received(Block block, TimePoint now) {
    if (probe_ && probe_->block == block) {
        round_trip_ = std::min(round_trip_.value_or(Duration::max()), now - probe_->asked);
        probe_.reset();
    }
    recent_.add(1, now, horizon());
}

Duration RequestDepth::horizon() const {
    return std::max(kShortestHorizon, two_round_trips());
}

std::uint32_t RequestDepth::blocks(std::uint32_t by_rate, std::size_t suppliers,
                                   std::size_t neighbours) const {
    const auto sharing = static_cast<Duration::rep>(std::max<std::size_t>(suppliers, 1));
    const double share = recent_.latest() * std::max(kReserve, two_round_trips() / sharing) / horizon();
    // While a request travels, another block must be on its way: from this supplier, or from the others.
    const std::uint32_t fewest = suppliers >= kEqualSlots && half_a_piece_ < 2 ? 1 : 2;
    const std::uint32_t needed = std::max(fewest, static_cast<std::uint32_t>(share));
    // More than is needed saves processor time, since blocks then come many at a time.
    const std::uint32_t ample = std::max(by_rate, static_cast<std::uint32_t>(recent_.latest()));
    return std::max(needed, neighbours > 1 ? std::min(ample, half_a_piece_) : ample);
}

}  // namespace shoal::policy
