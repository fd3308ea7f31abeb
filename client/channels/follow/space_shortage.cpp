#include "client/channels/follow/space_shortage.hpp"

#include <algorithm>

namespace shoal::daemon {

bool SpaceShortage::is_freeing(std::int64_t now) const {
    constexpr std::int64_t kFreeingTime = 3;  // for files to be closed, and for the file system to catch up
    return deleted_at_ && now - *deleted_at_ < kFreeingTime;
}

bool SpaceShortage::keep_reserve(unsigned percent, std::uint64_t incoming, KeptReleases& kept,
                                 const KeptReleases::Wanted& wanted, std::int64_t now) {
    std::error_code error;
    const std::filesystem::space_info disk = std::filesystem::space(kept.folders().path(""), error);
    if (error || disk.capacity == 0 || disk.available >= disk.capacity / 100 * percent + incoming)
        return false;
    if (is_freeing(now) || !kept.folders().hidden().empty() || !kept.free_space(1, false, wanted))
        return false;
    deleted_at_ = now;
    return true;
}

bool SpaceShortage::make_room(const std::string& why, std::uint64_t missing, bool fails_host,
                              const std::string& directory, KeptReleases& kept,
                              const KeptReleases::Wanted& wanted, std::int64_t now) {
    if (is_freeing(now)) return true;
    // The daemon's state may be on another disk, and the previous release would not help that one.
    const bool is_own_disk = why.contains(directory);
    if (kept.free_space(std::max<std::uint64_t>(missing, 1), is_own_disk, wanted)) {
        deleted_at_ = now;
        return true;
    }
    blocks_download_ = true;
    if (!fails_host) return false;
    // Reports have little room, so they begin with the reason instead of the path.
    const std::size_t reason = why.find("No space left");
    failure_ = is_own_disk && reason != std::string::npos ? why.substr(reason) : why;
    return false;
}

}  // namespace shoal::daemon
