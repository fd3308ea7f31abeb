#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/mutex.hpp"

namespace shoal::tracker {

/// Bodies that arrive in parts, because a proxy limits the size of a request. Each is named by its SHA-256 in
/// hex. Thread-safe.
class PartialUploads {
  public:
    /// Returns false if all bodies together would exceed `limit`.
    /// @param now  in seconds; a body is dropped a minute after its last part
    bool append(const std::string& digest, std::string_view part, std::size_t limit, std::int64_t now);
    /// Removes a body, and returns it if it is complete. Otherwise the result is empty.
    std::string take(const std::string& digest);
    void expire(std::int64_t now);

  private:
    struct Upload {
        std::string bytes;
        std::int64_t last_part_at = 0;
    };
    Mutex mutex_;
    std::map<std::string, Upload> uploads_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
