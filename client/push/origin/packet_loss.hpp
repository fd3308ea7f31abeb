#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "client/push/origin/host_status.hpp"
#include "client/push/source/push_options.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// Finds the stalled hosts to which this machine's large packets are lost. The connection may belong to ssh,
/// so it examines those of all processes, and recognises a host by its addresses.
class PacketLoss {
  public:
    /// The arguments outlive this object.
    PacketLoss(const PushOptions& options, const WakeEvent& wake) : options_(options), wake_(wake) {}

    void add_addresses(std::size_t host, const Ready& ready);
    /// Call it regularly. It sets HostStatus::lossy_connection.
    void examine(std::vector<HostStatus>& hosts, Clock::time_point now);

  private:
    void look_up_addresses(const std::vector<std::size_t>& hosts);

    const PushOptions& options_;
    const WakeEvent& wake_;
    std::map<std::size_t, std::vector<IpAddress>> addresses_;
    std::map<std::size_t, BackgroundTask<std::vector<IpAddress>>> lookups_;
    Clock::time_point next_examination_{};
};

}  // namespace shoal::client::push
