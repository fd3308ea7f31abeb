#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/http/message.hpp"
#include "common/metrics/histogram.hpp"
#include "tracker/model/failure.hpp"

namespace shoal::tracker {

class AnnounceDesk;
class Api;
class FleetGate;
struct Caller;

struct HttpCounters {
    std::atomic<std::uint64_t> announces{0};
    std::atomic<std::uint64_t> scrapes{0};
    std::atomic<std::uint64_t> failures{0};  ///< answered with a `failure reason`
    FailureCounts reasons;
    metrics::Histogram announce_times{metrics::fast_bounds()};  ///< of `announces`
};

/// Announce and scrape, the status page, /metrics and /healthz; /api/ goes to the Api. Thread-safe.
class Routes {
  public:
    /// @param tracker_id  for the clients to say again in later announces; empty: none
    Routes(AnnounceDesk& desk, Api& api, FleetGate& gate, std::string tracker_id);

    void handle(const http::Request& request, http::Response& response);
    [[nodiscard]] const HttpCounters& counters() const { return counters_; }

  private:
    std::optional<Failure> announce(const Caller& caller, std::string_view query, std::string& body);
    std::optional<Failure> scrape(const Caller& caller, std::string_view query, std::string& body);

    AnnounceDesk& desk_;
    Api& api_;
    FleetGate& gate_;
    HttpCounters counters_;
    std::string tracker_id_;
};

}  // namespace shoal::tracker
