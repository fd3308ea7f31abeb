#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "client/policy/decaying_sum.hpp"
#include "client/policy/types.hpp"

namespace shoal::policy {

/// How many blocks a host asks one neighbour for at a time.
///
/// libtorrent asks for a second's worth of what that neighbour has brought in the last five. Where a transfer
/// takes seconds that is wrong twice. A new supplier has brought nothing yet, and is asked for two blocks a
/// round trip. An old one is asked for many pieces, which wait in queues and which nobody else may bring.
/// So the depth follows what the whole host has received in the last moments. Hosts share a supplier's link
/// by how much each asks for, so the depth is as small, and as equal among hosts, as the round trip allows.
class RequestDepth {
  public:
    struct Block {
        PieceIndex piece;
        std::uint32_t start;  ///< bytes
        bool operator==(const Block&) const = default;
    };

    void begin(const Layout& layout);
    void asked(Block block, TimePoint now);
    void received(Block block, TimePoint now);

    /// @param by_rate     blocks, as libtorrent has it
    /// @param suppliers   that serve the host now
    /// @param neighbours  all of them; with one, nobody else could bring what it is asked for
    [[nodiscard]] std::uint32_t blocks(std::uint32_t by_rate, std::size_t suppliers,
                                       std::size_t neighbours) const;

  private:
    struct Probe {
        Block block;
        TimePoint asked;
    };

    [[nodiscard]] Duration two_round_trips() const { return 2 * round_trip_.value_or(Duration::zero()); }
    /// The time over which the host's rate is taken.
    [[nodiscard]] Duration horizon() const;

    std::uint32_t half_a_piece_ = 0;      ///< blocks
    std::optional<Probe> probe_;          ///< the one request that is being timed
    std::optional<Duration> round_trip_;  ///< the shortest, from a request to its block
    DecayingSum recent_;                  ///< blocks received
};

}  // namespace shoal::policy
