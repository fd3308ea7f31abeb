#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// What daemons and watchers report to trackers. The same JSON is sent, stored and shared; docs/openapi.yaml
/// describes it. Times are Unix seconds.
namespace shoal::channel {

/// In seconds. It is also the interval of a report that names none.
inline constexpr std::int64_t kMaxReportInterval = 300;
inline constexpr std::int64_t kMaxWhyBytes = 500;
/// The state in the last report of a host that stops following a channel.
inline constexpr std::string_view kLeftState = "left";

struct ReportBase {
    std::string channel{};      ///< beside the JSON, not in it; empty for a HostReport
    std::string host{};         ///< the id that the daemon has chosen; empty for a WatcherReport
    std::string name{};         ///< of the machine
    std::int64_t interval = 0;  ///< the maximum number of seconds until the next report; 0: not reported
    /// A digest of the channel's directory, before which the tracker puts the sender's address; may be empty.
    std::string place{};
    /// Differs for each run of a daemon, and so between clones. It is neither stored nor shared, because an
    /// outdated one would make a host look like its own clone.
    std::string instance{};
    // The tracker sets these.
    std::int64_t seen_at = 0;
    bool hidden =
        false;  ///< It was forgotten or replaced. The report stays, so that other trackers learn that.

    /// Whether three of its intervals have passed.
    [[nodiscard]] bool is_silent(std::int64_t now) const { return is_older_than(3, now); }
    /// Whether a report is missing, so that its figures no longer show the present.
    [[nodiscard]] bool is_stale(std::int64_t now) const { return is_older_than(2, now); }
    bool operator==(const ReportBase&) const = default;

  private:
    [[nodiscard]] bool is_older_than(std::int64_t intervals, std::int64_t now) const {
        return now - seen_at >= intervals * (interval == 0 ? kMaxReportInterval : interval);
    }
};

/// A daemon, whether or not it follows a channel.
struct HostReport : ReportBase {
    static constexpr std::string_view kKind = "host";

    std::string zone{};
    std::string version{};
    std::string problem{};
    bool affects_channels = false;  ///< `problem` is not that of a single torrent or assignment
    std::vector<std::string> labels{};
    std::optional<std::int64_t> free_bytes{};

    bool operator==(const HostReport&) const = default;
};

/// How long a host has needed for a release so far. None: unknown, as after a restart of its daemon.
struct PhaseSeconds {
    std::optional<double> download{};
    std::optional<double> check{};  ///< from the end of the download, or the start of its wave, to the switch
    std::optional<double> health{};  ///< from the switch until --on-switch and --health have passed

    [[nodiscard]] double total() const {
        return download.value_or(0) + check.value_or(0) + health.value_or(0);
    }
    bool operator==(const PhaseSeconds&) const = default;
};

/// A daemon, about one channel that it follows.
struct FollowerReport : ReportBase {
    static constexpr std::string_view kKind = "follower";

    std::vector<std::string> labels{};
    bool pinned = false;
    std::string state{};  ///< "waiting", "fetching", "fetched", "switched", "healthy", "failed" or "left"
    std::string why{};    ///< a problem; empty: none
    std::int64_t current = 0;         ///< the release that it uses; 0: none
    std::int64_t newest = 0;          ///< the one that its state is about
    std::string digest{};             ///< of `newest`, in hex; empty: not reported
    std::int64_t sequence = 0;        ///< of the head that it knows
    std::optional<double> percent{};  ///< of its download
    std::optional<std::int64_t> bytes_per_second{};
    /// What limits the download, or has limited it longest: "disk", "link", "peers", "tracker" or "rationed".
    std::string cause{};
    std::string bottleneck{};  ///< the same for people
    PhaseSeconds seconds{};    ///< for `newest`
    // These are only sent.
    std::optional<std::int64_t> checked_ago{};  ///< since the start of the last --health run that passed
    std::string head{};                         ///< signed, in base64, for a tracker that has lost it
    bool continues = false;                     ///< the tracker has accepted a report of this instance
    // The tracker sets these.
    std::int64_t since = 0;       ///< in this state with this release
    std::int64_t checked_at = 0;  ///< 0: it has no --health, or that has not passed yet

    [[nodiscard]] bool has_release() const {
        return state == "fetched" || state == "switched" || state == "healthy";
    }
    /// Without a digest, the number has to suffice.
    [[nodiscard]] bool is_about(std::int64_t release, std::string_view release_digest) const {
        return newest == release && (digest.empty() || digest == release_digest);
    }
    bool operator==(const FollowerReport&) const = default;
};

/// The `publish --watch` of a channel.
struct WatcherReport : ReportBase {
    static constexpr std::string_view kKind = "watcher";

    std::string problem{};
    std::string source{};  ///< a digest of its machine and directory; empty: unknown
    bool stopped = false;

    /// "running", "failing", "silent" or "stopped"
    [[nodiscard]] std::string_view state(std::int64_t now) const;
    bool operator==(const WatcherReport&) const = default;
};

/// These two exist for the three kinds of reports.
template <class Report>
std::string write_report(const Report& report);
/// Throws Error (kRefused).
template <class Report>
Report read_report(const nlohmann::json& from);

/// Refuses a text that would take much memory. Throws Error (kRefused).
nlohmann::json parse_report(std::string_view text);

}  // namespace shoal::channel
