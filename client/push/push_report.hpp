#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/download/download_types.hpp"
#include "client/push/host_status.hpp"
#include "client/push/live_lines.hpp"
#include "common/base/rate_meter.hpp"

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
    void host_ready(const HostStatus& host, const Endpoint& address, Clock::time_point now);
    /// The host is done or has failed.
    void host_finished(const HostStatus& host, Clock::time_point now);
    void warning(const std::string& message);
    void summary(const std::vector<HostStatus>& hosts, Clock::time_point now);
    void clear() { lines_.clear(); }

  private:
    [[nodiscard]] double seconds_at(Clock::time_point now) const;

    Style style_;
    const ContentFacts& content_;
    Clock::time_point started_;
    LiveLines lines_;
    RateMeter rate_;
    Clock::time_point next_print_;
};

}  // namespace shoal::client::push
