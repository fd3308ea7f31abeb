#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/channels/host_list.hpp"

namespace shoal::tracker {

/// What a daemon reports about itself, whether or not it follows a channel.
struct MachineReport {
    std::string host;  ///< the id of its HostRecords
    std::string name;
    std::string zone{};
    std::string version{};
    std::string problem{};
    std::optional<std::uint64_t> free_bytes{};
    std::int64_t seen_at = 0;
    std::vector<std::string> labels{};
};

struct ListedMachine {
    MachineReport report;  ///< after the tracker's start, at first only what its channels' reports have
    std::vector<ListedHost> channels;
    std::string_view state = "healthy";      ///< one of kHostStates
    std::string problem{};                   ///< empty: it needs no attention
    std::optional<std::int64_t> permille{};  ///< of its least advanced download
};

/// The latest report of each daemon. It is not stored, because they repeat it. Thread-safe.
class MachineTable {
  public:
    /// Returns false if the table is full.
    bool report(MachineReport report);
    void forget(const std::string& host);
    /// Includes the hosts of all channels, and is ordered by name.
    [[nodiscard]] std::vector<ListedMachine> list(const Channels& channels, std::int64_t now) const;

  private:
    mutable Mutex mutex_;
    std::map<std::string, MachineReport> reports_ SHOAL_GUARDED_BY(mutex_);
    std::int64_t next_sweep_ SHOAL_GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::tracker
