#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "client/push/peers/peer_graph.hpp"
#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// Decides who connects to whom, in place of a tracker. It does no I/O.
///
/// A host connects to hosts that were ready before it, so no connection is refused. The origin connects to
/// the hosts, because it has reached them once already. A host that stalls also tries the opposite direction,
/// and other addresses.
class Introductions {
  public:
    static constexpr std::size_t kOriginNeighbours = 40;

    struct Help {
        std::vector<Endpoint> for_host;
        std::vector<Endpoint> for_origin;
    };

    /// The origin also connects to so many hosts of its own zone, if the others were ready first.
    static constexpr std::size_t kOriginLocalNeighbours = 8;

    explicit Introductions(std::uint64_t seed, std::string origin_zone = {})
        : graph_(seed), origin_zone_(std::move(origin_zone)) {}

    /// Returns the peers to which the host connects.
    /// @param addresses  of the host, best first; at least one
    /// @param origin     the origin's addresses, best first for this host
    /// @param complete   it only serves
    std::vector<Endpoint> join(std::size_t host, std::vector<Endpoint> addresses,
                               std::vector<Endpoint> origin, bool complete, Clock::time_point now,
                               const std::string& zone = {});
    /// Adds addresses that the host did not report itself, and returns the new endpoints.
    std::vector<Endpoint> add_addresses(std::size_t host, const std::vector<IpAddress>& addresses);
    /// The host has the content, and still serves it.
    void finished(std::size_t host);
    void left(std::size_t host);
    /// The origin has closed its connections, and accepts peers again.
    void origin_restarted();

    /// Returns more hosts for the origin, if it has too few neighbours that need the content.
    std::vector<Endpoint> next_for_origin();
    /// Returns more peers if a downloading host has too few or receives nothing, at growing intervals.
    Help help(std::size_t host, const Progress& progress, Clock::time_point progressed,
              Clock::time_point now);
    /// The origin tries to serve this host itself.
    [[nodiscard]] bool is_with_origin(std::size_t host) const { return with_origin_.contains(host); }
    /// Hosts that reach no other host may have to wait for their turn.
    [[nodiscard]] bool origin_is_full() const {
        return with_origin_.size() + without_origin_.size() > kOriginNeighbours;
    }

  private:
    struct Member {
        std::vector<Endpoint> addresses;
        std::vector<Endpoint> origin;
        Clock::time_point next_help;
        bool in_origin_zone = false;
        std::size_t attempts = 0;
    };
    void append_addresses(const std::vector<std::size_t>& hosts, std::size_t attempt,
                          std::vector<Endpoint>& to) const;

    PeerGraph graph_;
    std::string origin_zone_;
    std::map<std::size_t, Member> members_;
    // Both hold only hosts that need the content.
    std::set<std::size_t> with_origin_;
    std::set<std::size_t> without_origin_;
};

}  // namespace shoal::client::push
