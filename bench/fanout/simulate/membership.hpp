#pragma once

#include <vector>

#include "bench/fanout/simulate/origins.hpp"
#include "bench/fanout/simulate/swarm.hpp"
#include "bench/fanout/simulate/transfers.hpp"

namespace shoal::simulate {

/// Who starts when, whom the tracker tells it of, and who dies. The tracker answers in the order of arrival
/// at its rate, with peers that announced before, any of them equally likely, except that it takes 60 % from
/// the host's zone. What PEX would add is left out.
class Membership {
  public:
    /// Schedules the start of every leecher, and the deaths.
    Membership(Swarm& swarm, Zones& zones, Transfers& transfers, Origins& origins);

    /// Its first announce is on the way.
    void launch(HostId id);
    /// The tracker answered it.
    void join(HostId id);
    void kill(HostId id);

  private:
    void dial(HostId id);
    void meet_origins(HostId id);
    void connect(HostId one, HostId other);

    Swarm& swarm_;
    Zones& zones_;
    Transfers& transfers_;
    Origins& origins_;
    std::vector<HostId> joined_;
    Time tracker_free_ = 0;
};

}  // namespace shoal::simulate
