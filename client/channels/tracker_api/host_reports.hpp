#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "channel/ed25519.hpp"
#include "channel/reports.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// The maximum time between two reports. A tracker calls a host silent after three of them; 1,000 hosts send
/// it about 80 reports a second.
inline constexpr std::chrono::seconds kReportInterval{15};

/// Sends this host's reports to all trackers of a channel. A change is sent at once, and then repeated at
/// intervals that grow to kReportInterval, so that a short soak gets its confirmation early.
class HostReports {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param urls    of the channel, below channels_url()
    /// @param random  0 to 1
    HostReports(fetch::HttpRequests& http, const std::vector<std::string>& urls,
                std::function<double()> random);
    HostReports(const HostReports&) = delete;
    HostReports& operator=(const HostReports&) = delete;
    ~HostReports();

    /// Whether tell() would send a report even if nothing has changed.
    [[nodiscard]] bool is_due(Time now) const;
    /// A change of the figures, the head or the last health check alone waits for the next periodic report.
    void tell(channel::FollowerReport report, Time now);
    /// Makes the next periodic report due now, so that those of all channels travel together.
    void advance(Time now);
    /// Makes the next report due at once, for a tracker that may have been restarted.
    void repeat_to(std::size_t tracker);
    /// Sends a release to each tracker that has asked for one in answer to a report.
    /// @param package_of  returns the channel::Package with this digest, or an empty string
    void send_release_if_asked(const std::function<std::string(const channel::Sha256&)>& package_of);
    /// Whether every tracker has accepted or refused this report.
    [[nodiscard]] bool is_answered(const channel::FollowerReport& report) const;
    /// Whether a tracker has answered, since the last call, that another machine uses this host's id.
    [[nodiscard]] bool take_duplicate() { return std::exchange(duplicate_, false); }
    /// True where the news is of a request of its own.
    bool take(const fetch::HttpLoop::News& news, Time now);

  private:
    struct Tracker {
        std::string url;                            ///< of the channel
        fetch::HttpRequests::Id request = 0;        ///< 0: none is in flight
        std::string sent;                           ///< the last report, without its figures
        long status = 0;                            ///< of the response to it; 0: there was none
        std::chrono::seconds pause{0};              ///< after it, if it is accepted
        Time again_at{};                            ///< the next report, or the timeout of the request
        std::optional<channel::Sha256> wanted{};    ///< the release that it has asked for
        std::optional<channel::Sha256> uploaded{};  ///< last; it is not sent again after a refusal
        fetch::HttpRequests::Id upload = 0;         ///< of that release
        bool continues = false;                     ///< it has accepted a report
    };

    fetch::HttpRequests& http_;
    std::vector<Tracker> trackers_;
    std::function<double()> random_;
    bool duplicate_ = false;
};

/// Reports to the trackers that this host has stopped following channels, and retries for up to an hour.
class Departures {
  public:
    using Time = HostReports::Time;

    /// @param reports  the channel's, so that a report in flight arrives before the last one
    void add(const std::string& channel, std::unique_ptr<HostReports> reports, channel::FollowerReport last,
             Time now);
    /// For a channel that is followed again.
    void cancel(const std::string& channel) { pending_.erase(channel); }
    [[nodiscard]] bool empty() const { return pending_.empty(); }
    void take(const fetch::HttpLoop::News& news, Time now);
    void tick(Time now);

  private:
    struct Departure {
        std::unique_ptr<HostReports> reports;
        channel::FollowerReport last;
        Time until;
    };
    std::map<std::string, Departure> pending_;
};

}  // namespace shoal::client
