#include "client/channels/tracker_api/newest_root.hpp"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

channel::SignedRoot newest_root(channel::SignedRoot root, const FleetAccess& fleet,
                                const std::function<void(const std::string&)>& warn) {
    std::size_t taken = 0;
    std::int64_t before = 0;
    while (std::exchange(before, root.root.version) != root.root.version) {
        // A new root may name trackers that have more.
        for (const std::string& url : fleet.channel_trackers(root.root.trackers)) {
            try {
                const ChannelTracker tracker(url, fleet, root.root);
                for (; taken < channel::kMostEarlierRoots; ++taken) {
                    const std::string file = tracker.root(root.root.name, root.root.version + 1);
                    if (file.empty()) break;
                    channel::SignedRoot next = channel::read_signed_root(file, tracker.url());
                    channel::check_successor(root, next);
                    root = std::move(next);
                }
            } catch (const Error& failure) {
                if (failure.code() != ExitCode::kNoPeer) warn(failure.what());
            }
        }
    }
    return root;
}

}  // namespace shoal::client
