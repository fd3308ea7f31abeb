#pragma once

#include <cstdint>

#include "bench/fanout/simulate/swarm.hpp"
#include "bench/fanout/simulate/transfers.hpp"

namespace shoal::simulate {

/// Where the model meets the client's policy: what an origin's policy::Ration is told, and what it does then.
class Origins {
  public:
    Origins(Swarm& swarm, Zones& zones, Transfers& transfers);

    /// Carries out what the policy has decided.
    void act(HostId origin);
    void offered(HostId origin, HostId to, std::uint32_t piece);
    void sent(HostId origin, const Transfer& transfer);
    void heard(HostId from, std::uint32_t piece);
    void report_progress(HostId origin);

  private:
    void withdraw(HostId origin, HostId from, std::uint32_t piece);

    Swarm& swarm_;
    Zones& zones_;
    Transfers& transfers_;
};

}  // namespace shoal::simulate
