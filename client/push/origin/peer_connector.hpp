#pragma once

#include <cstddef>
#include <map>
#include <random>
#include <vector>

#include "client/push/origin/host_status.hpp"
#include "client/push/peers/introductions.hpp"
#include "client/push/peers/tunnels.hpp"
#include "client/push/source/origin.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// Connects the hosts of a push to each other and to the origin: as Introductions decides, then at the
/// addresses that ssh knows, and finally through tunnels.
class PeerConnector {
  public:
    /// The arguments outlive this object. The poller reports `owner` when step() has work.
    PeerConnector(const PushOptions& options, Origin& origin, const HostConnections& connections,
                  Poller& poller, std::size_t owner, const WakeEvent& wake)
        : options_(options),
          origin_(origin),
          connections_(connections),
          wake_(wake),
          tunnels_(connections, poller, owner) {}

    void join(std::size_t host, const HostStatus& status, const Ready& ready, Clock::time_point now);
    /// Finds more peers for a downloading host that needs them. Returns whether it has to wait for its turn
    /// at the origin.
    bool help(std::size_t host, const HostStatus& status, const Progress& progress, Clock::time_point now);
    void handle(std::size_t host, HostStatus& status, const TunnelData& data);
    void finished(std::size_t host) { introductions_.finished(host); }
    void left(std::size_t host);
    /// @param origin_restarted  it has closed its connections since the last call
    void step(bool origin_restarted);
    void close() { tunnels_.close(); }

  private:
    void introduce(std::size_t host, std::vector<Endpoint> peers);

    const PushOptions& options_;
    Origin& origin_;
    const HostConnections& connections_;
    const WakeEvent& wake_;
    Introductions introductions_{std::random_device()(), origin_.zone()};
    Tunnels tunnels_;
    bool has_tunnel_ = false;
    std::map<std::size_t, BackgroundTask<std::vector<IpAddress>>> ssh_addresses_;
};

}  // namespace shoal::client::push
