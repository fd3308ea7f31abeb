#include "client/swarm/policy/request_depth.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "client/swarm/policy/wanted_pieces.hpp"

namespace shoal::policy {
namespace {

/// What is asked for lasts two round trips, and at least as long as a supplier may wait for a core.
constexpr Duration kShortestHorizon = std::chrono::milliseconds(10);
/// One is sent while the request for the next one travels.
constexpr std::uint32_t kFewestBlocks = 2;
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
    const Duration horizon = std::max(kShortestHorizon, 2 * round_trip_.value_or(Duration::zero()));
    const std::chrono::duration<double> age = now - std::exchange(last_block_, now);
    recent_ = 1 + recent_ * std::exp(-age / horizon);
}

std::uint32_t RequestDepth::blocks(std::uint32_t by_rate, std::size_t suppliers) const {
    const double share = recent_ / static_cast<double>(std::max<std::size_t>(suppliers, 1));
    const std::uint32_t needed = std::max(kFewestBlocks, static_cast<std::uint32_t>(share));
    return std::max(needed, suppliers > 1 ? std::min(by_rate, half_a_piece_) : by_rate);
}

}  // namespace shoal::policy
