#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "client/channels/follow/kept_releases.hpp"

namespace shoal::daemon {

/// What a follower does when a release does not fit: it deletes older releases if that frees enough space,
/// and otherwise fails. Times are in seconds.
class SpaceShortage {
  public:
    /// For each attempt that has found too little space.
    /// @param why  the attempt's error
    /// @param missing  the bytes to free; 0 if that is not known
    /// @param fails_host  false if the attempt says nothing about the release that the host reports on
    /// @return whether another attempt may succeed soon
    bool make_room(const std::string& why, std::uint64_t missing, bool fails_host,
                   const std::string& directory, KeptReleases& kept, const KeptReleases::Wanted& wanted,
                   std::int64_t now);
    /// Deletes one release, but not the previous one, if less than `percent` of the disk would be free after
    /// a download of `incoming` bytes. Returns whether it did.
    bool keep_reserve(unsigned percent, std::uint64_t incoming, KeptReleases& kept,
                      const KeptReleases::Wanted& wanted, std::int64_t now);
    /// Why the release does not fit, once nothing more can be deleted; otherwise empty.
    [[nodiscard]] const std::string& failure() const { return failure_; }
    /// Whether some release does not fit, even if that does not fail the host.
    [[nodiscard]] bool blocks_download() const { return blocks_download_; }
    void end() {
        failure_.clear();
        blocks_download_ = false;
    }

  private:
    [[nodiscard]] bool is_freeing(std::int64_t now) const;

    std::optional<std::int64_t> deleted_at_;
    std::string failure_;
    bool blocks_download_ = false;
};

}  // namespace shoal::daemon
