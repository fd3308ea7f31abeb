#include "client/channels/follow/space_shortage.hpp"

#include <cstdlib>

namespace shoal::daemon {

bool SpaceShortage::make_room(const std::string& why, const std::string& directory, KeptReleases& kept,
                              const std::function<bool(const channel::ReleaseName&)>& wanted,
                              std::int64_t now) {
    constexpr std::int64_t kFreeingTime = 3;  // for files to be closed, and for the file system to catch up
    if (deleted_at_ && std::abs(now - *deleted_at_) < kFreeingTime) return true;
    // The daemon's state may be on another disk, and the previous release would not help that one.
    const bool is_own_disk = why.find(directory) != std::string::npos;
    if (kept.tidy(1, KeptReleases::Retain::kInUse, wanted) ||
        (is_own_disk && kept.tidy(0, KeptReleases::Retain::kInUse, wanted))) {
        deleted_at_ = now;
        return true;
    }
    // Reports have little room, so they begin with the reason instead of the path.
    const std::size_t reason = why.find("No space left");
    failure_ = is_own_disk && reason != std::string::npos ? why.substr(reason) : why;
    return false;
}

}  // namespace shoal::daemon
