#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "tracker/model/record.hpp"

namespace shoal::tracker {

enum class PeerState : std::uint8_t {
    kLeecher,
    kPartialSeed,  ///< has what it wants, but not all (BEP 21)
    kSeed,
    kLost,      ///< has not announced in time
    kReplaced,  ///< another peer took its endpoint, and it has not announced since
    kFree       ///< the place holds no peer
};
constexpr std::size_t kListedStates = 5;  // all but kFree

/// Counted and handed out.
constexpr bool is_live(PeerState state) {
    return state == PeerState::kLeecher || state == PeerState::kPartialSeed || state == PeerState::kSeed;
}

/// How long a client is believed whose pace is not known yet, where that is longer. All that are built on
/// libtorrent wait for 5 minutes at least, rTorrent for 10; these three come when they are told.
inline UnixSeconds lifetime_of_newcomer(const PeerId& id) {
    constexpr UnixSeconds kSlowestClient = 10 * 60;
    constexpr UnixSeconds kDelay = 60;
    const std::string_view name = id.view();
    const bool prompt = name.starts_with("-SH") || name.starts_with("-TR") || name.starts_with("A2-");
    return prompt ? 0 : kSlowestClient + kDelay;
}

/// Bytes a second in two bytes: exact below 2,048, and to a part in 2,000 above. It is unknown by default.
class CompactRate {
  public:
    CompactRate() = default;
    CompactRate(std::uint64_t bytes, UnixSeconds seconds) {
        const std::uint64_t rate = std::min((bytes + seconds / 2) / seconds, kMost);
        const auto digits = [&] { return (rate + (std::uint64_t{1} << shift_ >> 1)) >> shift_; };
        while (digits() > kMostDigits) ++shift_;
        digits_ = digits() & kMostDigits;
        if (rate == 0) shift_ = 1;  // tells a measured 0 from an unknown rate
    }
    [[nodiscard]] bool known() const { return digits_ != 0 || shift_ != 0; }
    [[nodiscard]] std::uint64_t value() const { return std::uint64_t{digits_} << shift_; }

  private:
    static constexpr std::uint64_t kMostDigits = (1u << 11) - 1;
    static constexpr std::uint64_t kMost = kMostDigits << 31;

    std::uint16_t digits_ : 11 = 0;
    std::uint16_t shift_ : 5 = 0;
};

/// One peer of one swarm. A million of them are the tracker's memory: keep it at 88 bytes.
struct Peer {
    static constexpr std::uint64_t kMostUploaded = (std::uint64_t{1} << 48) - 1;  ///< 281 TB
    static constexpr std::uint32_t kSwarms = 1u << 28;                            ///< of one shard

    // What an answer reads where the swarm's list does not suffice comes first: mostly one cache line has it.
    PeerContact contact;
    UnixSeconds expires = 0;
    std::uint64_t left : 54 = 0;      ///< kMostLeft at most: see set_left()
    std::uint8_t heard_here : 1 = 0;  ///< this tracker has the peer's latest report from the peer itself
    std::uint8_t left_known : 1 = 0;
    std::uint8_t paused : 1 = 0;
    std::uint8_t completed : 1 = 0;
    std::uint8_t changed : 1 = 0;   ///< waits in the shard's list of changed places
    std::uint8_t stored : 1 = 0;    ///< the store has a record under this place's number
    std::uint8_t claims : 1 = 0;    ///< its `left` counts in the swarm's size estimate
    std::uint8_t unshared : 1 = 0;  ///< waits in the shard's list of what other trackers do not know yet
    std::uint8_t counted : 1 = 0;   ///< `completed`, and counted by this tracker
    std::uint8_t news : 1 = 0;      ///< `unshared`, and more than a refresh
    std::uint64_t uploaded : 48 = 0;
    std::uint16_t site = 0;  ///< 0: none
    std::uint32_t key = 0;
    UnixSeconds first_seen = 0;
    UnixSeconds last_seen = 0;
    std::uint32_t swarm : 28 = 0;  ///< place in the shard's list of swarms
    PeerState state : 3 = PeerState::kFree;
    std::uint8_t stale : 1 = 0;   ///< has announced since the store was told, though nothing that is urgent
    std::uint32_t position = 0;   ///< in the swarm's list of its state; of a free place: the next free one
    CompactRate rate;             ///< reported, or between the last two announces: down, or up for a seed
    std::uint16_t stuck_for = 0;  ///< seconds from when `left` last shrank to last_seen; 18 h at most

    void set_left(std::uint64_t bytes) { left = std::min(bytes, kMostLeft) & (2 * kMostLeft - 1); }
    void set_uploaded(std::uint64_t bytes) { uploaded = std::min(bytes, kMostUploaded) & kMostUploaded; }
    void set_swarm(std::uint32_t place) { swarm = place & (kSwarms - 1); }
    /// It was heard of again.
    /// @param gap  seconds since the last time
    void set_progress(bool progress, UnixSeconds gap) {
        constexpr UnixSeconds kMost = 0xffff;
        stuck_for = progress ? std::uint16_t{0}
                             : static_cast<std::uint16_t>(std::min(stuck_for + std::min(gap, kMost), kMost));
    }
};
static_assert(sizeof(Peer) == 88);

}  // namespace shoal::tracker
