#pragma once

#include <string_view>
#include <vector>

#include "client/channels/follow/follow_store.hpp"

namespace shoal::daemon {

/// Lists the releases of channels that are no longer followed, and deletes those that `deletion` selects. It
/// keeps what a program uses, and ignores directories without the channel's marker. Throws Error
/// (kFileSystem).
/// @param name  of the channel; empty: all of them
std::vector<UnfollowedRelease> clean_unfollowed(const FollowStore& store, std::string_view name,
                                                ReleaseDeletion deletion);

}  // namespace shoal::daemon
