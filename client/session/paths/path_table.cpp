#include "client/session/paths/path_table.hpp"

#include <algorithm>
#include <cstddef>

namespace shoal::client {

std::optional<Endpoint> PathTable::faster_than(const Endpoint& known) const {
    const auto found = faster_.find(known);
    return found == faster_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<Endpoint> PathTable::replaced_by(const Endpoint& fast) const {
    const auto found = paths_.find(fast);
    return found == paths_.end() ? std::nullopt : found->second.replaces;
}

bool PathTable::may_try(const Endpoint& fast, Clock::time_point now) const {
    const auto found = paths_.find(fast);
    return found == paths_.end() || now >= found->second.next_try;
}

bool PathTable::is_confirmed(const Endpoint& fast) const {
    const auto found = paths_.find(fast);
    return found != paths_.end() && found->second.confirmed;
}

void PathTable::use(const Endpoint& known, const Endpoint& fast) {
    path_to(fast).replaces = known;
    faster_[known] = fast;
}

void PathTable::confirm(const Endpoint& fast) {
    path_to(fast).confirmed = true;
}

void PathTable::fail(const Endpoint& fast, Clock::time_point now) {
    constexpr int kMaxDoublings = 10;
    Path& path = path_to(fast);
    if (now < path.next_try) return;
    // A peer with three cards may be known by two of them.
    std::erase_if(faster_, [&](const auto& entry) { return entry.second == fast; });
    // A lossy path completes its handshakes, so only a long time without a failure shows that it works.
    if (path.confirmed && now - path.next_try >= std::chrono::minutes(5)) path.failures = 0;
    const int failures = std::min(path.failures + 1, kMaxDoublings);
    path = {std::nullopt, false, failures, now + std::chrono::seconds(1 << failures)};
}

PathTable::Path& PathTable::path_to(const Endpoint& fast) {
    // Peers choose what they list. Forgetting everything costs one more probe for each real peer.
    constexpr std::size_t kMaxPaths = 20'000;
    if (paths_.size() + faster_.size() >= 2 * kMaxPaths) *this = {};
    return paths_[fast];
}

}  // namespace shoal::client
