#pragma once

#include <memory>

#include "client/mirror/cache/leases.hpp"
#include "client/mirror/cache/mirror_options.hpp"
#include "client/mirror/cache/remote_blob.hpp"
#include "client/mirror/cache/sent_prefixes.hpp"
#include "client/mirror/cache/task_threads.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::mirror {

using TimePoint = std::chrono::steady_clock::time_point;

/// What all entries of a cache use.
struct CacheContext {
    const MirrorOptions& options;
    client::Swarm& swarm;
    SentPrefixes sent{options.prefix_directory};
    Leases leases{options.trackers, options.authorize};
    // The session's threads use these two until they end, which is after the mirror.
    std::shared_ptr<Counters> counters = std::make_shared<Counters>();
    std::shared_ptr<WakeEvent> wake = std::make_shared<WakeEvent>();  ///< for the main thread
    TaskThreads threads{};
};

}  // namespace shoal::mirror
