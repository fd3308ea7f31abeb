#pragma once

#include <string>

#include "channel/root.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/channels/follow/follower.hpp"
#include "client/daemon/api/channels.hpp"

/// The rules by which `channel-follow` changes the options of a channel.
namespace shoal::daemon {

/// The same text for the same folder, however it was written: of two channels in one, each would take over
/// the other's `current`.
std::string plain_folder(const std::string& folder);

/// Returns a record without releases that has the request's options, and the earlier ones where the request
/// names none. It keeps the trusted root and head. Throws Error (kUsage).
/// @param before  null: the channel is not followed yet
FollowRecord record_after(const FollowRequest& request, const std::string& name, const FollowRecord* before);

/// Throws Error (kUsage) for too many labels, or an invalid one.
void require_labels(const std::vector<std::string>& labels);

/// Hooks run on the content that the root's keys sign. So a caller who may not set hooks may replace the root
/// of a channel that has some only with its verified successor. Throws Error (kRefused) otherwise.
void check_root_change(const Follower& follower, const channel::SignedRoot& offered);

}  // namespace shoal::daemon
