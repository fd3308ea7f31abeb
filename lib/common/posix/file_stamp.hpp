#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <filesystem>
#include <optional>

namespace shoal {

/// The part of stat(2) that decides whether a file has changed. Equal stamps mean that nobody has written to
/// the file, even if its modification time was restored, unless the first stamp is_racy(). A write through a
/// mapping need not change a stamp.
struct FileStamp {
    std::uint64_t size = 0;
    std::uint64_t inode = 0;
    std::int64_t modified_ns = 0;  ///< since 1970
    std::int64_t changed_ns = 0;   ///< the ctime
    std::uint64_t device = 0;      ///< of() leaves it 0, because it may differ after a reboot

    static FileStamp of(const struct stat& status);

    bool operator==(const FileStamp&) const = default;
    /// Ignores the ctime, which a rename, a new hard link and chmod(2) change too.
    [[nodiscard]] bool is_same_version(const FileStamp& other) const {
        return inode == other.inode && size_and_time() == other.size_and_time();
    }
    /// The part that a copy of the file has too.
    [[nodiscard]] FileStamp size_and_time() const { return {size, 0, modified_ns}; }
    /// Returns whether another write could fall into the same tick of the file system's clock, and so leave
    /// the stamp as it is.
    /// @param taken_ns  when the stamp was taken, since 1970
    [[nodiscard]] bool is_racy(std::int64_t taken_ns) const;
};

/// Does not follow a symbolic link. Returns nothing, with errno set, if lstat(2) fails.
std::optional<FileStamp> stamp_of(const std::filesystem::path& path);
/// The same with fstat(2).
std::optional<FileStamp> stamp_of_open_file(int descriptor);

/// Whether the path is on a file system in memory. That has no writeback, so even a mapping that is made
/// later can write to a file without changing its stamp.
bool hides_mapped_writes(const std::filesystem::path& path);

}  // namespace shoal
