#pragma once

#include <algorithm>
#include <cstdint>

#include "client/swarm/policy/types.hpp"

namespace shoal::policy {

/// How long a host waits for a neighbour's next block or request before it takes the neighbour for gone.
/// Times are in pieces that the host gets meanwhile, see kSilentPieces.
///
/// On a fleet's network a living neighbour answers within a piece or two. Over a long path, or on a crowded
/// machine, it takes longer. So the host waits twice the longest recent pause that an answer ended.
class Patience {
  public:
    static constexpr std::uint32_t kLeast = 4;

    /// Also of an answer that came too late: the host was too impatient then.
    void answered_after(std::uint32_t pieces) {
        longest_ = std::max<double>(longest_, std::min(pieces, kSilentPieces));
    }
    void got_piece() { longest_ *= kFade; }
    /// kLeast to kSilentPieces.
    [[nodiscard]] std::uint32_t pieces() const {
        return std::clamp(static_cast<std::uint32_t>(2 * longest_), kLeast, kSilentPieces);
    }

  private:
    static constexpr double kFade = 0.95;

    double longest_ = kSilentPieces / 2.0;
};

}  // namespace shoal::policy
