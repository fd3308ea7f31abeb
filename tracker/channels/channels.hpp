#pragma once

#include <array>
#include <string>
#include <string_view>

#include "tracker/channels/channel_log.hpp"
#include "tracker/channels/channel_table.hpp"
#include "tracker/channels/report_table.hpp"
#include "tracker/channels/rollout_history.hpp"

namespace shoal::tracker {

/// All that a tracker knows of channels and hosts.
struct Channels {
    ChannelTable table;
    ReportTable<HostReport> hosts{100'000};
    ReportTable<FollowerReport> followers;
    ReportTable<WatcherReport> watchers;
    RolloutHistory rollouts{table, followers};
    ChannelLog log;

    [[nodiscard]] std::array<ReportSource*, 4> reports() {
        return {&hosts, &followers, &watchers, &rollouts};
    }
    /// Returns null for a kind that a later version has added.
    [[nodiscard]] ReportSource* reports_of(std::string_view kind) {
        for (ReportSource* const source : reports())
            if (source->kind() == kind) return source;
        return nullptr;
    }
    /// Returns false if there is no such channel.
    bool remove(const std::string& channel) {
        if (!table.remove(channel)) return false;
        for (ReportSource* const source : reports()) source->forget_channel(channel);
        log.forget_channel(channel);
        return true;
    }
};

}  // namespace shoal::tracker
