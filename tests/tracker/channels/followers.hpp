#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "channel/reports.hpp"
#include "tests/tracker/channels/publications.hpp"

namespace shoal::tracker {

/// A host of the channel kName, whose name is its id, and which has the head and the release `release`.
inline channel::FollowerReport follower(const std::string& id, std::string state = "healthy",
                                        std::int64_t release = 1, std::int64_t seen_at = 100) {
    channel::FollowerReport report;
    report.channel = kName;
    report.host = report.name = id;
    report.state = std::move(state);
    report.current = report.newest = report.sequence = release;
    report.seen_at = seen_at;
    return report;
}

}  // namespace shoal::tracker
