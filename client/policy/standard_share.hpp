#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// What a rationing origin gives to standard peers: their share of its upload, in turns. Served all at once,
/// six of them each need six times as long for a piece, and nobody can pass on a part of one. So one of them
/// may ask at a time, until it was sent a piece's worth. See docs/dev/fan-out.md.
///
/// Nothing is limited until they take the link from shoal peers, and from unlimit() on. Connections share a
/// full link equally, so shoal peers that together get less than half as much as one of these are slow for
/// another reason.
class StandardShare {
  public:
    struct Change {
        PeerId peer;
        bool may_ask;
        bool operator==(const Change&) const = default;
    };

    explicit StandardShare(std::uint32_t piece_size)
        : piece_size_(piece_size),
          burst_(std::max<std::int64_t>(std::int64_t{4} * piece_size, 1 << 20)),
          left_(burst_) {}

    void joined(PeerId peer, TimePoint now);
    void left(PeerId peer, TimePoint now);
    /// It has everything and needs no turn.
    void complete(PeerId peer, TimePoint now);
    [[nodiscard]] std::size_t size() const { return peers_.size(); }

    void limit(TimePoint now);
    void unlimit();
    /// Bytes that they may have on top.
    void earned(std::int64_t bytes, TimePoint now);
    void sent_to_shoal(std::int64_t bytes) { trial_.shoal += bytes; }
    void sent(PeerId peer, std::int64_t bytes, TimePoint now);
    /// @return whether its request is to be served
    bool asks(PeerId peer, TimePoint now);
    /// About once a second, with the bytes that the origin has sent to anybody meanwhile. If these peers wait
    /// although that is far less than the link has carried, the limit is lifted for a while.
    void measure_link(std::uint64_t bytes);
    /// About once a second: ends the turn of a peer that asks for nothing.
    void tick(TimePoint now);

    /// Who may ask since the last call, or no longer, in order.
    [[nodiscard]] std::vector<Change> take_changes();

  private:
    struct Peer {
        bool may_ask = true;
        bool complete = false;
        std::uint64_t turn = 0;         ///< the number of its last one
        std::int64_t sent_in_turn = 0;  ///< bytes
        TimePoint active{};             ///< its turn's begin, its last request or block
        TimePoint rests_until{};        ///< it had a turn and asked for nothing
    };

    /// Bytes that were sent while nothing was limited.
    struct Trial {
        std::int64_t standard = 0;
        std::int64_t shoal = 0;
    };

    void limit_if_competing(TimePoint now);
    void set(PeerId id, Peer& peer, bool may_ask);
    /// If it is nobody's turn.
    void begin_turn(TimePoint now);
    /// To who had none for the longest time, or to nobody.
    void pass_turn(TimePoint now);

    std::uint32_t piece_size_;
    std::int64_t burst_;             ///< bytes
    std::int64_t left_;              ///< bytes that they may have now
    std::uint64_t best_second_ = 0;  ///< bytes
    int free_seconds_ = 0;           ///< in which limit() has no effect
    Trial trial_;
    bool limited_ = false;
    bool spent_ = false;
    std::uint64_t turns_ = 0;
    std::optional<PeerId> holder_;  ///< whose turn it is
    std::unordered_map<PeerId, Peer> peers_;
    std::vector<Change> changes_;
};

}  // namespace shoal::policy
