#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/mutex.hpp"
#include "tracker/model/id.hpp"

namespace shoal::tracker {

using AnswerKey = Id20<struct AnswerKeyTag>;

/// The newest answer that any mirror has had from its upstream for each key. The tracker does not interpret
/// them, and keeps them only in memory, because the mirrors send them again. Times are milliseconds since
/// 1970. Thread-safe.
class AnswerTable {
  public:
    /// What an entry counts for, in addition to its body.
    static constexpr std::size_t kEntryBytes = 256;

    struct Answer {
        std::int64_t time = 0;
        std::string body;
    };

    /// Beyond `max_bytes`, the oldest answers are dropped.
    explicit AnswerTable(std::size_t max_bytes = std::size_t{256} << 20) : max_bytes_(max_bytes) {}

    /// Returns whether put() would keep this answer. If the table has the same body, it takes only the time.
    /// @param sha256  of the body, in hex digits
    bool offer(const AnswerKey& key, std::int64_t time, std::string_view sha256);
    void put(const AnswerKey& key, Answer answer);
    [[nodiscard]] std::optional<Answer> get(const AnswerKey& key) const;

  private:
    struct Entry {
        Answer answer;
        std::string sha256;
    };

    void erase(AnswerKey key) SHOAL_REQUIRES(mutex_);

    const std::size_t max_bytes_;
    mutable Mutex mutex_;
    std::map<AnswerKey, Entry> entries_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::pair<std::int64_t, AnswerKey>> by_time_ SHOAL_GUARDED_BY(mutex_);
    std::size_t bytes_ SHOAL_GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::tracker
