#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_facts.hpp"
#include "client/push/origin/host_status.hpp"
#include "client/swarm/card_use.hpp"
#include "common/base/rate_meter.hpp"
#include "common/base/work_meter.hpp"
#include "common/posix/live_lines.hpp"

namespace shoal::client::push {

/// What `push` prints: JSON objects, or a result on standard output with progress and failures on standard
/// error. docs/push.md describes the objects.
class PushReport {
  public:
    struct Style {
        bool json = false;
        bool quiet = false;
        bool dry_run = false;
    };

    /// @param content  is filled in once the source is hashed. It outlives this.
    PushReport(Style style, const ContentFacts& content, Clock::time_point now);

    /// Call it often; it prints at its own pace.
    /// @param hashed  the fraction of the source that is hashed, while hosts wait for that
    void progress(const std::vector<HostStatus>& hosts, std::optional<double> hashed, Clock::time_point now);
    void source_hashed(Clock::time_point now) { hashed_ = hashed_.value_or(now); }
    void host_ready(const HostStatus& host, const Endpoint& address, Clock::time_point now);
    /// The host is done or has failed. The text of a failure waits briefly for equal ones.
    void host_finished(const HostStatus& host, Clock::time_point now);
    void warning(const std::string& message);
    /// @param uploaded, cards  of the origin
    void summary(const std::vector<HostStatus>& hosts, std::uint64_t uploaded,
                 const std::vector<CardUse>& cards, const std::string& origin_zone, Clock::time_point now);
    /// For a push that has ended early: says which hosts have finished, and what happened there.
    void partial_summary(const std::vector<HostStatus>& hosts);
    /// Erases the progress display, and prints the failures that wait.
    void flush();

  private:
    /// Hashing or checking, which comes before any transfer.
    struct Preparation {
        double fraction = 0;
        std::optional<std::chrono::milliseconds> left{};
    };

    void measure_preparations(const std::vector<HostStatus>& hosts, std::optional<double> hashed,
                              Clock::time_point now);
    /// Returns nothing unless the host reports how much it has to check.
    [[nodiscard]] std::optional<Preparation> check_of(const HostStatus& host) const;
    /// Returns the host's activity, with the progress of its check.
    [[nodiscard]] std::string describe_host(const HostStatus& host, Clock::time_point now) const;
    void print_results(const std::vector<HostStatus>& hosts) const;
    void warn_about_isolation(const std::vector<HostStatus>& hosts, std::uint64_t uploaded);
    [[nodiscard]] double seconds_at(Clock::time_point now) const;

    Style style_;
    const ContentFacts& content_;
    Clock::time_point started_;
    std::optional<Clock::time_point> hashed_;
    LiveLines lines_;
    RateMeter rate_;
    WorkMeter hashing_;
    std::map<std::string, WorkMeter> checks_;  ///< by the name of the host
    Clock::time_point next_print_;
    std::map<std::string, std::vector<HostStatus>> failures_;  ///< not yet printed, by their common text
    Clock::time_point first_failure_;
};

}  // namespace shoal::client::push
