#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tracker/model/record.hpp"

namespace shoal::tracker {

/// Notices that a Redis which is short of memory evicts keys, which the trackers then have to write again.
class EvictionWatch {
  public:
    /// Warns once of each policy that evicts, and of evictions.
    /// @param info  the text of INFO
    /// @return whether to write everything again. While evictions go on, the time between two such answers
    /// doubles up to ten minutes: in a Redis that is too small, each rewrite causes the next evictions.
    bool needs_rewrite(std::string_view info, UnixSeconds now);

  private:
    std::string warned_policy_;
    std::optional<std::uint64_t> evicted_;  ///< Redis's count at the last rewrite, or the first look
    UnixSeconds rewritten_at_ = 0;
    UnixSeconds pause_ = 0;
};

}  // namespace shoal::tracker
