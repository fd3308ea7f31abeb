#pragma once

#include <atomic>
#include <map>
#include <string>

#include "client/daemon/api/mirror_control.hpp"
#include "common/base/mutex.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::mirror {

/// Pulls through this daemon's own mirror on behalf of another host, which cannot reach its port. For any
/// thread.
class PreheatJobs {
  public:
    ~PreheatJobs() { cancel(); }

    /// See MirrorControl::preheat().
    /// @param address  of the mirror
    daemon::PreheatProgress follow(const std::string& id, const std::string& address,
                                   const daemon::PreheatRequest& request);
    /// Lets all jobs fail, including later ones.
    void cancel() { cancelled_ = true; }

  private:
    void run(const std::string& id, const std::string& address, const daemon::PreheatRequest& request);

    std::atomic<bool> cancelled_ = false;
    Mutex mutex_;
    std::map<std::string, daemon::PreheatProgress> jobs_ SHOAL_GUARDED_BY(mutex_);
    ThreadPool threads_{2, "mirror preheat"};
};

}  // namespace shoal::mirror
