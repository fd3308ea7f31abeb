#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"

namespace SQLite {
class Database;
}

namespace shoal::mirror {

struct StoredAnswer {
    std::string key;        ///< 40 hex digits
    std::int64_t time = 0;  ///< when the upstream gave it, in milliseconds since 1970
    std::string bytes;
};

/// This host's answers, in SQLite. It is only a cache: failures are logged, a damaged or newer file is
/// replaced, and the answers that were stored longest ago are evicted. For any thread.
class AnswerStore {
  public:
    explicit AnswerStore(std::filesystem::path file, std::int64_t max_bytes = std::int64_t{256} << 20);
    ~AnswerStore();

    /// @param shared  changes() includes it
    void put(const StoredAnswer& answer, bool shared);
    std::optional<StoredAnswer> get(const std::string& key);
    /// Returns some of the shared answers that were stored after `cursor`, and advances it. It starts at 0.
    std::vector<StoredAnswer> changes(std::int64_t& cursor);

  private:
    void use(const std::function<void(SQLite::Database&)>& work);
    void open() SHOAL_REQUIRES(mutex_);
    void discard() SHOAL_REQUIRES(mutex_);

    const std::filesystem::path file_;
    const std::int64_t max_bytes_;
    std::int64_t serial_ = 0;  ///< of the last answer; only use() touches it
    Mutex mutex_;
    std::unique_ptr<SQLite::Database> database_ SHOAL_GUARDED_BY(mutex_);
    std::string last_failure_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::mirror
