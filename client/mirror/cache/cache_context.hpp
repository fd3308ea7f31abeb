#pragma once

#include <memory>

#include "client/mirror/cache/leases.hpp"
#include "client/mirror/cache/mirror_options.hpp"
#include "client/mirror/cache/remote_blob.hpp"
#include "client/mirror/cache/sent_prefixes.hpp"
#include "client/swarm/swarm.hpp"
#include "common/base/log.hpp"
#include "common/base/thread_name.hpp"
#include "common/posix/thread_pool.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::mirror {

using TimePoint = std::chrono::steady_clock::time_point;

/// What all entries of a cache use.
struct CacheContext {
    const MirrorOptions& options;
    client::Swarm& swarm;
    SentPrefixes sent{options.prefix_directory};
    TrackerServers trackers = tracker_servers(options.trackers);
    Leases leases{trackers, options.authorize};
    TimePoint seeds_absent_until{};  ///< see FetchFacts::seeds_absent
    // The session's threads use these two until they end, which is after the mirror.
    std::shared_ptr<Counters> counters = std::make_shared<Counters>();
    std::shared_ptr<WakeEvent> wake = std::make_shared<WakeEvent>();  ///< for the main thread
    ThreadPool threads{ThreadPool::kUnlimited};
};

/// Runs a task under the thread name `name`, and logs its failure. Throws like ThreadPool::add().
inline void start_task(ThreadPool& threads, const char* name, std::function<void()> task) {
    threads.add([name, task = std::move(task)] {
        name_this_thread(name);
        try {
            task();
        } catch (const std::exception& failure) {
            log::error("a task of the mirror failed", {{"task", name}, {"why", failure.what()}});
        }
    });
}

}  // namespace shoal::mirror
