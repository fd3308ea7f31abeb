#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/channels/publish/channel_file.hpp"
#include "client/send/source_check.hpp"
#include "client/send/source_record.hpp"
#include "manifest/content_walk.hpp"

namespace shoal::client {

struct SettleOptions {
    std::chrono::milliseconds time = std::chrono::seconds(5);
    std::chrono::milliseconds unseen = std::chrono::minutes(1);  ///< for files whose writers cannot be seen
    bool all = false;  ///< nothing is published while anything is changing
};

/// The inode and modification time of a file, which a rename keeps.
using DataIdentity = std::pair<std::uint64_t, std::int64_t>;

/// What a release of a watched directory would hold now.
struct SettledSelection {
    manifest::Walk walk;         ///< all directories and links are tree entries
    std::set<std::string> held;  ///< files that are changing; `on_disk` is their copy in the last snapshot
    std::map<std::string, std::shared_ptr<const std::string>> captured;  ///< files that are taken from memory
    std::set<std::string> mutable_files;  ///< text files, and files that were written to after they settled
    bool has_bytes = false;
    bool drops_file = false;  ///< a file of the last release is changing, and has no usable version

    /// Equal summaries mean equal releases.
    [[nodiscard]] std::string summary() const;
};

/// Whether `path` is, or is below, a directory under `root` that this user may not read.
bool in_unreadable_directory(const std::filesystem::path& root, const std::string& path);

/// Tracks the changes of a directory. A file, link or directory has settled when it was seen unchanged and
/// closed for the settle time, so changes settle in the order in which they were completed. A deletion, which
/// frees space, waits only for the changes before it.
class SettledFiles {
  public:
    using Clock = std::chrono::steady_clock;

    SettledFiles(const SettleOptions& options, SourceCheck check, Warn warn);

    /// Compares a walk with the earlier ones, and returns whether a name was added, replaced or removed. A
    /// walk is not atomic and may then have missed an earlier change, so pass another with the same time.
    bool observe(const std::filesystem::path& root, const manifest::Walk& walk, Clock::time_point now);
    /// Returns nothing before anything can have settled, and while SettleOptions::all forbids a release.
    std::optional<SettledSelection> select(const SourceRecord& record, Clock::time_point now);

    /// The first time after `now` at which a change may settle.
    [[nodiscard]] Clock::time_point next_due(Clock::time_point now) const;
    /// The data of the directory's files, settled or not.
    [[nodiscard]] std::set<DataIdentity> present_data() const;
    /// A path that has not settled, or an empty string.
    [[nodiscard]] std::string unsettled_path() const;

  private:
    enum class Kind { kAbsent, kFile, kDirectory, kLink };
    enum class Phase { kOpen, kSettling, kSettled, kRefused };

    struct State {
        Kind kind = Kind::kAbsent;
        FileStamp stamp{};
        std::string link{};
        bool operator==(const State&) const = default;
    };
    struct Version {
        State state;
        Phase phase = Phase::kSettling;
        Clock::time_point since{};
        Clock::time_point due{};
        std::shared_ptr<const std::string> bytes{};  ///< of a file that may be replaced before it is due
        std::vector<std::string> segments{};         ///< of a playlist
    };
    struct Entry {
        std::vector<Version> versions;  ///< those that may still be published, and last the current one
        Clock::time_point unsettled_since;
        bool replaced = false;  ///< the current file took the place of another
        bool is_mutable = false;
    };

    /// Returns whether the change is more than a write to a file.
    bool record_change(const std::string& path, Entry& entry, State state, Clock::time_point now);
    void postpone_deletions(Clock::time_point now);
    void check_writers(Clock::time_point now);
    void capture(const manifest::WalkedFile& file, Entry& entry);
    void settle(Clock::time_point now);
    /// Adds the newest usable version, if there is one.
    /// @param taken  the paths that were added before; those of directories end with a slash
    void take(const std::string& path, Entry& entry, const SourceRecord& record, std::set<std::string>& taken,
              SettledSelection& selection) const;
    [[nodiscard]] manifest::WalkedFile file_at(const std::string& path, const FileStamp& stamp) const;
    /// Warns if the file is unreadable or a secret.
    [[nodiscard]] bool may_publish(const manifest::WalkedFile& file) const;

    SettleOptions options_;
    SourceCheck check_;
    Warn warn_;
    std::filesystem::path root_;
    std::map<std::string, Entry> entries_;
    std::optional<Clock::time_point> started_;
    /// The time of the oldest change that this walk found superseded before it had settled.
    Clock::time_point superseded_since_ = Clock::time_point::max();
    std::uint64_t captured_bytes_ = 0;
};

}  // namespace shoal::client
