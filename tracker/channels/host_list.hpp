#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tracker/channels/channels.hpp"

/// The tracker's assessment of the hosts of a channel. The API, the metrics, the page, the command line and
/// rollouts all take a host's state from here.
namespace shoal::tracker {

/// All states, the most urgent first. "silent" and "behind" are the tracker's; hosts report the others.
inline constexpr std::array<std::string_view, 9> kHostStates{
    "failed", "silent", "behind", "waiting", "fetching", "switched", "fetched", "healthy", "pinned"};

/// The last of a HostRecord's labels if the host stays with one release. No real label has an '@'.
inline constexpr std::string_view kPinnedLabel = "@pinned";

struct ListedHost {
    HostRecord report;                     ///< the last one
    std::string_view state;                ///< one of kHostStates
    std::string why;                       ///< may be empty
    std::int64_t since = 0;                ///< in this state; seconds since 1970
    std::optional<std::int64_t> permille;  ///< how much of the release it has; none: unknown
    std::optional<std::int64_t> rate;      ///< bytes a second; none: it does not download, or does not say
    /// False only for a host that has no problem and is where the channel's head wants it, which includes one
    /// that waits for its wave. list_hosts() also clears it for a download that keeps up with the others.
    bool attention = false;
};

/// @param now  seconds since 1970
ListedHost assess_host(HostRecord report, const ChannelView& channel, std::int64_t now);
/// Returns all hosts of the channel, ordered by name.
std::vector<ListedHost> list_hosts(const HostTable& hosts, const ChannelView& channel, std::int64_t now);
/// Returns those that need attention, the most urgent first.
std::vector<ListedHost> needing_attention(std::vector<ListedHost> hosts);

struct HostCount {
    std::string channel;
    std::string state;
    std::int64_t release = 0;  ///< that the state is about
    std::size_t hosts = 0;
};
struct HostRelease {
    std::string channel;
    std::string host;  ///< its id
    std::string name;
    std::int64_t release = 0;  ///< that it uses
};
/// Lists the hosts of all channels that are not silent, for the metrics.
std::vector<HostRelease> host_releases(const Channels& channels, std::int64_t now);
/// Counts the hosts of all channels by state and release, for the metrics.
std::vector<HostCount> count_hosts(const Channels& channels, std::int64_t now);

}  // namespace shoal::tracker
