#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "client/content/source_check.hpp"
#include "client/publish/channel_file.hpp"
#include "client/publish/source_record.hpp"
#include "manifest/content_walk.hpp"

namespace shoal::client {

/// What a release of a watched directory would hold now.
struct SettledSelection {
    manifest::Walk walk;  ///< its tree entries also name the directories of files that are left out
    SourceStamps stamps;
    /// Files that are changing, with the intact copy of their last version.
    std::map<std::string, std::filesystem::path> held;
    bool has_bytes = false;
    bool drops_file = false;  ///< a file of the last release is changing, and its last version is lost

    /// Equal summaries mean equal releases.
    [[nodiscard]] std::set<std::string> summary() const;
};

/// Tracks which files of a directory are complete. A file has settled when it was seen unchanged for the
/// settling time and no process has it open for writing.
class SettledFiles {
  public:
    using Clock = std::chrono::steady_clock;

    SettledFiles(std::chrono::milliseconds settle, SourceCheck check, Warn warn);

    /// Compares a new walk of the directory with the earlier ones.
    SettledSelection select(manifest::Walk walk, const SourceRecord& record, Clock::time_point now);

  private:
    struct Seen {
        FileStamp stamp;
        Clock::time_point since;
        Clock::time_point unsettled_since;
        bool settled = false;
    };

    void observe(const manifest::Walk& walk, Clock::time_point now);
    /// Warns if the file is unreadable or a secret.
    [[nodiscard]] bool may_publish(const manifest::WalkedFile& file) const;

    std::chrono::milliseconds settle_;
    SourceCheck check_;
    Warn warn_;
    std::map<std::string, Seen> seen_;
};

}  // namespace shoal::client
