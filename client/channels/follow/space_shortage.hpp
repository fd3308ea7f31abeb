#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "client/channels/follow/kept_releases.hpp"

namespace shoal::daemon {

/// What a follower does when a release does not fit: it deletes the older releases that nobody uses, then the
/// previous one, and otherwise fails. It tries the download again after each step. Times are in seconds.
class SpaceShortage {
  public:
    /// For each attempt that has found too little space.
    /// @param why  the attempt's error
    /// @return whether another attempt may succeed soon
    bool make_room(const std::string& why, const std::string& directory, KeptReleases& kept,
                   const std::function<bool(const channel::ReleaseName&)>& wanted, std::int64_t now);
    /// Why the release does not fit, once nothing more can be deleted; otherwise empty.
    [[nodiscard]] const std::string& failure() const { return failure_; }
    void end() { failure_.clear(); }

  private:
    std::optional<std::int64_t> deleted_at_;
    std::string failure_;
};

}  // namespace shoal::daemon
