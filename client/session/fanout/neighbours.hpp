#pragma once

#include <cstdint>

#include "client/policy/choke_grace.hpp"
#include "client/policy/pulse.hpp"

namespace shoal::client {

/// Of one torrent, the peers that are hosts of ours: how many there are, who of them waits, how often they
/// speak. A LeecherPeer each reports here. On libtorrent's network thread alone.
class Neighbours {
  public:
    /// @param silence  see FanOutOptions::neighbour_silence
    explicit Neighbours(policy::Duration silence) : silence_(silence) {}

    void met() { ++met_; }
    void parted() { --met_; }
    /// One of them wants what we have, or no longer.
    void wants(bool now) { wanting_ += now ? 1 : -1; }
    [[nodiscard]] bool any_wants() const { return wanting_ > 0; }

    /// One of them sent a HAVE. @return how many did so far
    std::uint64_t heard_have() { return ++haves_; }
    [[nodiscard]] std::uint64_t haves() const { return haves_; }
    /// Whether one of them says nothing any more, though the others do.
    [[nodiscard]] bool silent(const policy::Pulse& pulse, policy::TimePoint now) const {
        return pulse.stopped(now, haves_, silence_);
    }
    /// Whether one that goes on asking after a choke may stay.
    [[nodiscard]] bool forgive(const policy::ChokeGrace& grace, policy::TimePoint now) const {
        constexpr std::uint32_t kFew = 14;  // a host with more neighbours was slower for it
        return grace.covers(now, met_, kFew);
    }

  private:
    policy::Duration silence_;
    std::uint32_t met_ = 0;  ///< now
    int wanting_ = 0;
    std::uint64_t haves_ = 0;
};

}  // namespace shoal::client
