#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "common/posix/file_stamp.hpp"
#include "manifest/file_groups.hpp"

namespace shoal::client {

/// The stamp of a file to publish. It follows links and omits the device, whose number a reboot may change.
std::optional<FileStamp> source_stamp(const std::filesystem::path& path);

/// The hash cache of one source: the size, inode and times of each file that was hashed last, and the hashes.
class SourceRecord {
  public:
    /// A missing or damaged file gives an empty record.
    explicit SourceRecord(std::filesystem::path file);

    /// Returns whether the file is as it was when it was hashed, and had no writer then.
    [[nodiscard]] bool is_unchanged(const manifest::WalkedFile& file) const;
    /// Gives unchanged files their recorded versions, and clears those of files that changed too recently for
    /// the next write to show. Call it before the files are read or copied.
    void validate_versions(manifest::Walk& walk) const;
    [[nodiscard]] manifest::HashCache& hashes() { return cache_; }
    /// Replaces the list of files once they are hashed.
    /// @param snapshot  the content in their snapshot; may be empty
    void remember(const manifest::Walk& walk, std::filesystem::path snapshot);
    /// The same for a user of the hashes alone, who need not store and load the list.
    void forget_files(std::uint64_t bytes) {
        files_.clear();
        bytes_ = bytes;
    }
    /// Stores the record, and deletes the checkpoint that it supersedes. Throws Error (kFileSystem).
    /// @param max_unsaved  content up to this size needs no record; one piece is hashed faster than that is
    /// stored
    void save(const std::filesystem::path& source,
              std::uint64_t max_unsaved = manifest::kDefaultPieceSize) const;
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
    /// Where HashCheckpoints stores HashCache::unfinished; empty if the record has no file.
    [[nodiscard]] std::filesystem::path checkpoint_file() const { return checkpoint_of(file_); }
    [[nodiscard]] static std::filesystem::path checkpoint_of(const std::filesystem::path& record);

    struct Version {
        FileStamp stamp;             ///< that the source had
        std::filesystem::path copy;  ///< in the last snapshot; empty if that is gone or was overwritten
    };
    /// The version of a file that was hashed last.
    [[nodiscard]] std::optional<Version> last_version(const std::string& path) const;
    /// Returns the last snapshot's own copy of a file that has not changed since, or an empty path.
    [[nodiscard]] std::filesystem::path unchanged_copy(const manifest::WalkedFile& file) const;

  private:
    struct File {
        FileStamp stamp;
        std::string version;  ///< for the HashCache
    };

    void load();
    void write(const std::filesystem::path& source) const;

    std::filesystem::path file_;
    std::filesystem::path snapshot_;  ///< the content in it; empty: none
    std::map<std::string, File> files_;
    manifest::HashCache cache_;
    std::uint64_t bytes_ = 0;
};

}  // namespace shoal::client
