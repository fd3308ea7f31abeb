#include "client/mirror/cache/fetch_rule.hpp"

namespace shoal::mirror {
namespace {

using namespace std::chrono_literals;

/// How long peers have to send something before the host asks for the lease.
std::chrono::seconds time_for_peers(const FetchFacts& facts) {
    if (!facts.announced) return 3s;
    // A tracker lists a host that has vanished for all of its blobs. If another seed does connect, the holder
    // stops, so asking too early costs the fleet little.
    if (facts.listed_seed && !facts.seeds_absent) return 3s;
    return facts.lease == LeaseAnswer::kNone ? 0s : 1s;
}

/// How long the host waits before it fetches without the lease.
std::chrono::seconds time_for_holder(const FetchFacts& facts) {
    if (facts.has_seed || facts.peer_has_next) return 30s;
    if (facts.lease == LeaseAnswer::kUnreachable) return facts.has_peers ? 5s : 0s;
    // A holder renews only while it receives data, and a slow upstream must not attract all other hosts.
    return facts.has_peers ? 120s : 15s;
}

}  // namespace

bool FetchRule::is_held_back(const FetchFacts& facts) {
    // A slow peer that keeps up with a slow upstream, or only passes pieces on, has few that others lack.
    constexpr std::uint32_t kBacklog = 8;
    return facts.only_at_slow_peers >= (facts.idle >= 2s ? 1 : kBacklog);
}

FetchRule::Decision FetchRule::decide(const FetchFacts& facts) {
    const bool holds = facts.lease == LeaseAnswer::kGranted && !facts.has_seed;
    if (!holds && facts.idle >= time_for_holder(facts)) independent_ = true;
    if (holds || independent_) return {true, facts.idle < 10s};
    const bool ask = !facts.has_seed && !facts.peer_has_next && facts.idle >= time_for_peers(facts);
    return {false, ask, ask && facts.listed_seed && !facts.seeds_absent};
}

}  // namespace shoal::mirror
