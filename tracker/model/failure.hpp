#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "common/base/mutex.hpp"

namespace shoal::tracker {

/// Why a request is not answered, for the `failure reason` of a bencoded answer or a UDP error.
struct Failure {
    std::string_view reason;  ///< static text
    /// Minutes after which to try again (BEP 31); 0: the same request can never work ("never").
    unsigned retry_in_minutes = 0;
};

/// How often each reason was given. Thread-safe.
class FailureCounts {
  public:
    using Map = std::map<std::string_view, std::uint64_t>;

    void count(const Failure& failure) {
        const Lock lock(mutex_);
        ++counts_[failure.reason];  // static text: no more of them than the program has
    }
    [[nodiscard]] Map all() const {
        const Lock lock(mutex_);
        return counts_;
    }

  private:
    mutable Mutex mutex_;
    Map counts_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
