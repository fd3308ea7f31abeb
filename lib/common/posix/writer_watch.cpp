#include "common/posix/writer_watch.hpp"

#include <sys/inotify.h>
#include <unistd.h>

#include <map>
#include <utility>

#include "common/base/mutex.hpp"

namespace shoal {
namespace {

/// A user may have only 128 inotify instances by default, so a process shares one.
struct SharedWatches {
    struct Counts {
        int users = 0;  ///< all watches of one inode have the same descriptor
        std::uint64_t events = 0;
    };

    Mutex mutex;
    int instance SHOAL_GUARDED_BY(mutex) = -1;
    std::map<int, Counts> counts SHOAL_GUARDED_BY(mutex);

    void read_events() SHOAL_REQUIRES(mutex) {
        // The events of a file have no name, so all have this size.
        for (inotify_event event{}; ::read(instance, &event, sizeof event) > 0;) {
            if ((event.mask & IN_Q_OVERFLOW) != 0)
                for (auto& one : counts) ++one.second.events;
            if ((event.mask & IN_CLOSE_WRITE) != 0 && counts.contains(event.wd)) ++counts[event.wd].events;
        }
    }
};

SharedWatches& shared_watches() {
    static auto* const all =
        new SharedWatches;  // other threads may still close files while the program exits
    return *all;
}

}  // namespace

WriterWatch::WriterWatch(const std::string& path) {
    SharedWatches& all = shared_watches();
    const Lock lock(all.mutex);
    if (all.instance < 0) all.instance = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
    watch_ = ::inotify_add_watch(all.instance, path.c_str(), IN_CLOSE_WRITE);
    if (watch_ < 0) return;
    ++all.counts[watch_].users;
    events_ = all.counts[watch_].events;
}

WriterWatch::~WriterWatch() {
    SharedWatches& all = shared_watches();
    const Lock lock(all.mutex);
    if (watch_ < 0 || --all.counts[watch_].users > 0) return;
    all.counts.erase(watch_);
    ::inotify_rm_watch(all.instance, watch_);
}

bool WriterWatch::saw_writer() {
    if (watch_ < 0) return false;
    SharedWatches& all = shared_watches();
    const Lock lock(all.mutex);
    all.read_events();
    const std::uint64_t events = all.counts[watch_].events;
    return std::exchange(events_, events) != events;
}

}  // namespace shoal
