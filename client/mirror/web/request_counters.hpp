#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/mirror/cache/mirror_options.hpp"
#include "client/mirror/web/failure.hpp"
#include "common/base/mutex.hpp"
#include "common/metrics/page.hpp"

namespace shoal::mirror {

/// Counts the requests that did not get the upstream's current answer. For any thread.
class RequestCounters {
  public:
    /// Every series starts at 0, so that Prometheus sees its first increase.
    explicit RequestCounters(const std::vector<Upstream>& upstreams);

    /// @param upstream  ChosenUpstream::label(); empty if the request has not selected one
    void add_failure(const std::string& upstream, Cause cause);
    void add_stale_answer(const std::string& upstream);
    void write(metrics::Page& page) const;

  private:
    mutable Mutex mutex_;
    std::map<std::pair<std::string, Cause>, std::uint64_t> failures_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::string, std::uint64_t> stale_answers_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
