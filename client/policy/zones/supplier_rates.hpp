#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "client/policy/types.hpp"

namespace shoal::policy {

/// Measures how fast each peer sends while this host waits for it, and finds those that hold the host back.
///
/// A peer is *slow* if the others are much faster than it is, and also faster than all that the host
/// receives. So no peer is slow in a fleet that is slow everywhere, or for a host whose own link is full. A
/// remote peer is compared only with other remote ones, because they share the zone's uplink.
class SupplierRates {
  public:
    /// For so many ticks, a peer must have had requests nearly all the time. Only the last two are measured,
    /// because
    /// a connection starts slowly.
    static constexpr int kTicks = 3;
    /// Less passes in one burst, and so shows no rate.
    static constexpr std::uint32_t kMinBytes = 64 << 10;

    /// Returns whether data waits at this end of the connection, so that a delay is not the peer's fault.
    using HasBacklog = std::function<bool(PeerId)>;

    struct Findings {
        std::vector<PeerId> slow;
        std::vector<PeerId> slower;     ///< than the others, whether or not that holds the host back
        bool lacks_comparison = false;  ///< the host waits for a local peer, and has measured no other
    };

    void joined(PeerId peer, bool remote) { peers_[peer].remote = remote; }
    void left(PeerId peer) { peers_.erase(peer); }
    void requested(PeerId peer, TimePoint now);
    /// @param bytes  0: the request was rejected
    void answered(PeerId peer, std::uint32_t bytes, TimePoint now);

    /// About once a second.
    /// @param received  bytes since the last tick, of all torrents
    Findings tick(TimePoint now, std::uint64_t received, const HasBacklog& has_backlog);

    /// Whether the peer has requests, and has answered none for far longer than it usually takes.
    [[nodiscard]] bool is_silent(PeerId peer) const;

  private:
    struct Sample {
        double bytes = 0;
        double seconds = 0;

        [[nodiscard]] double rate() const { return seconds > 0 ? bytes / seconds : 0; }
        Sample operator+(const Sample& other) const { return {bytes + other.bytes, seconds + other.seconds}; }
    };
    struct Peer {
        bool remote = false;
        std::uint32_t requests = 0;
        TimePoint counted_until{};
        Sample current{};
        Sample previous{};  ///< of the tick before
        int busy_ticks = 0;
        double silent_seconds = 0;
        double usual_pause = 1;  ///< seconds before an answer, smoothed

        void count_until(TimePoint now);
    };

    /// The median rate of the peers that `judged` is compared with; 0 if none has been measured.
    [[nodiscard]] double rate_of_others(const Peer& judged) const;

    std::map<PeerId, Peer> peers_;
    TimePoint last_tick_{};
    Sample previous_total_;
};

}  // namespace shoal::policy
