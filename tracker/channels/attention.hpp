#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tracker/channels/channels.hpp"

/// Decides what needs attention. The API, the metrics, the page and the commands only show the result.
/// Times are Unix seconds.
namespace shoal::tracker {

/// All states, the most urgent first. "silent", "behind" and "pinned" are the tracker's; hosts report the
/// others.
inline constexpr std::array<std::string_view, 9> kHostStates{
    "failed", "silent", "behind", "waiting", "fetching", "switched", "fetched", "healthy", "pinned"};

/// A host in one channel.
struct Assessment {
    std::string_view state;         ///< one of kHostStates
    std::string why;                ///< its problem, or else what it waits for; may be empty
    std::optional<double> percent;  ///< how much of the release it has; none: unknown
    bool attention = false;         ///< It has a problem. Downloads, checks and warm-ups are none.
    bool stale = false;             ///< see ReportBase::is_stale()
    bool staged = false;            ///< It has the release, and serves another one until its wave comes.

    [[nodiscard]] bool is_healthy() const { return state == "healthy" || (staged && !attention); }
};

struct ListedHost : Assessment {
    FollowerReport report;
    /// `state` without the problems of the host as a whole, for which a rollout must not blame the release.
    std::string_view release_state;
    std::string zone;
    std::int64_t since = 0;            ///< in this state
    std::optional<std::int64_t> rate;  ///< bytes a second; none: it does not download, or that is unknown
};

inline constexpr std::array<std::string_view, 6> kProblemKinds{"hosts", "change", "watcher",
                                                               "head",  "root",   "release"};

struct Problem {
    std::string_view kind;  ///< one of kProblemKinds
    std::string text;       ///< for people, with advice
};

struct AssessedChannel {
    std::vector<ListedHost> hosts;  ///< by name
    std::optional<WatcherReport> watcher;
    std::vector<Problem> problems;
    std::string_view verdict;  ///< "problem", "rolling out", "staged", "healthy" or "empty"

    /// Returns the hosts that need attention, the most urgent first.
    [[nodiscard]] std::vector<const ListedHost*> needing_attention() const;
};

AssessedChannel assess_channel(const Channels& channels, const ChannelView& view, std::int64_t now);

struct ListedMachine {
    struct Channel : Assessment {
        std::string name;
        std::int64_t current = 0;
        std::int64_t newest = 0;
        std::vector<std::string> labels;
    };

    HostReport report;  ///< without one, what the reports on its channels have
    std::vector<Channel> channels;
    std::string_view state = "healthy";  ///< one of kHostStates
    std::string problem{};               ///< empty: it needs no attention
    std::optional<double> percent{};     ///< of its least advanced download
};

/// Returns all hosts, with or without a channel, by name.
/// @param on_channel  gets the assessment of each channel; may be empty
std::vector<ListedMachine> assess_fleet(
    const Channels& channels, std::int64_t now,
    const std::function<void(const ChannelView&, const AssessedChannel&)>& on_channel = {});

}  // namespace shoal::tracker
