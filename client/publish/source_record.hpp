#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "client/content/resume_record.hpp"
#include "manifest/file_groups.hpp"

namespace shoal::client {

/// The stamp of a file to publish. It follows links and omits the device, whose number a reboot may change.
std::optional<FileStamp> source_stamp(const std::filesystem::path& path);

/// The files that are about to be hashed.
struct SourceStamps {
    SourceStamps();

    std::int64_t taken_ns;                   ///< since 1970; earlier than any read of these versions
    std::map<std::string, FileStamp> files;  ///< by path in the content; a file without one is always hashed
};

/// What the last release was made from: each file's size, inode and times, and the hashes. It is stored in
/// NAME.channel.hashes, so that the next release reads only what has changed.
class SourceRecord {
  public:
    /// A missing or damaged file gives an empty record.
    explicit SourceRecord(std::filesystem::path file);

    /// Creates the release's manifest and replaces the record in memory. Throws as create_manifest().
    /// @param create  its content is the source, or a snapshot of the versions in `stamps`
    manifest::CreatedManifest hash(const manifest::CreateOptions& create, const SourceStamps& stamps,
                                   const manifest::CreateProgressFunction& progress);
    /// Does nothing for content of at most one piece. Throws Error (kFileSystem).
    void save(const std::filesystem::path& source) const;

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

    std::filesystem::path file_;
    std::filesystem::path snapshot_;  ///< the content in it; empty: none
    std::map<std::string, File> files_;
    manifest::HashCache cache_;
    bool worth_saving_ = false;
};

}  // namespace shoal::client
