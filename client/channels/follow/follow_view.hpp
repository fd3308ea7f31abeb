#pragma once

#include <cstdint>
#include <string_view>

#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_plan.hpp"
#include "client/daemon/api/torrent_view.hpp"

/// How a Follower describes itself to the control protocol and to trackers.
namespace shoal::daemon {

/// What follows from the record and the head alone.
/// @param current  the release that `current` leads to
FollowView view_of(const Assignment& assignment, const FollowHooks& hooks, const LocalRelease* current,
                   std::int64_t now);

/// What a follower has observed beside its record. An empty text means no problem.
struct FollowProblems {
    std::string_view error;           ///< of a step that will be tried again
    bool error_lasts = false;         ///< it is a local one that waiting will not end
    std::string_view no_space;        ///< see SpaceShortage::failure()
    std::string_view damage{};        ///< of the current release
    std::string_view health_failure;  ///< of the last run of --health
    bool vanished = false;            ///< the channel's directory
    bool obstructed = false;          ///< `current` holds somebody's data
    bool keeps_changing = false;      ///< the current release, which is not repaired any more
};

/// Applies the problems to the view's state, and sets its reason to the most important one.
void explain(FollowView& view, const FollowProblems& problems);

/// 0 to 1.
double download_progress(const TorrentView& torrent);

}  // namespace shoal::daemon
