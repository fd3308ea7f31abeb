#pragma once

#include <cstdint>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Notices that a host gets pieces much more slowly than its neighbours. If all its suppliers are slow,
/// comparing them with each other does not show that.
class FallingBehind {
  public:
    /// Returns true once for each period in which that was so.
    /// @param median  of the pieces that the neighbours have
    bool update(std::uint32_t pieces, std::uint32_t median) {
        constexpr std::uint32_t kMuchSlower = 3;
        if (median < median_ + kSilentPieces) return false;
        const bool is_slow =
            median >= pieces + kSilentPieces && pieces < pieces_ + (median - median_) / kMuchSlower;
        pieces_ = pieces;
        median_ = median;
        return is_slow;
    }

  private:
    std::uint32_t pieces_ = 0;
    std::uint32_t median_ = 0;
};

}  // namespace shoal::policy
