#pragma once

#include <chrono>
#include <cstdint>
#include <future>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "client/session/dormant/tracker_exchange.hpp"
#include "common/net/ip_address.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client {

/// What a UDP tracker says (BEP 15).
struct UdpTrackerPacket {
    std::uint32_t transaction = 0;
    std::optional<std::uint64_t> connection;  ///< it answers a request for one
    TrackerAnswer answer;                     ///< else it answers an announce
};

/// None where the packet is too short, or answers nothing that UdpTrackers asks.
std::optional<UdpTrackerPacket> parse_udp_tracker_packet(std::string_view packet);

/// Announces to UDP trackers (BEP 15 and 41), to all of them over one socket a family. It has no thread: what
/// came is read, and what is due is sent, in step(). Only names are looked up in the background.
class UdpTrackers {
  public:
    using Clock = std::chrono::steady_clock;
    using Id = std::uint32_t;
    struct Answer {
        Id id = 0;
        TrackerAnswer answer;
    };

    /// @param url  "udp://HOST:PORT/..."
    Id announce(const std::string& url, const Announcing& self, const SeedAnnounce& announce,
                Clock::time_point now);
    /// One for each announce, at last that it has none.
    std::vector<Answer> step(Clock::time_point now);
    [[nodiscard]] bool busy() const { return !requests_.empty(); }

  private:
    struct Tracker {
        std::future<std::vector<Endpoint>> lookup;
        std::optional<Endpoint> address;
        std::uint64_t connection = 0;  ///< good until `connected_until`
        Clock::time_point connected_until;
        Id connecting = 0;
        Clock::time_point asked;  ///< for a connection
    };
    struct Request {
        std::string host;  ///< "HOST:PORT"
        std::string body;  ///< behind connection, action and id
        Clock::time_point begun;
        Clock::time_point sent;
    };

    /// False: not yet. Throws Error where the name is not known.
    bool connect(const std::string& host, Tracker& tracker, Clock::time_point now);
    void send(const Endpoint& to, const std::string& packet);
    void receive(Clock::time_point now, std::vector<Answer>& answers);
    void take(std::string_view packet, const Endpoint& from, Clock::time_point now,
              std::vector<Answer>& answers);

    std::map<std::string, Tracker> trackers_;
    std::unordered_map<Id, Request> requests_;
    std::map<bool, FileDescriptor> sockets_;  ///< by whether it is IPv6's
    std::mt19937 random_{std::random_device{}()};
};

}  // namespace shoal::client
