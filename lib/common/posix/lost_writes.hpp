#pragma once

#include <cstddef>
#include <filesystem>

#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"

/// A file system can accept a write and report its failure only at a later write, close or fsync. It reports
/// that once and without a range, and its cache may still show the lost bytes. Neither a second fsync nor a
/// hash can therefore show that such a file is intact, so it is deleted.
namespace shoal {

/// Data that was already verified may not have been stored. The exit code is kFileSystem.
class LostWriteError : public Error {
  public:
    LostWriteError(const std::filesystem::path& path, int error_number)
        : Error(file_error(path.string(), error_number)) {}
};

/// Returns whether the path is on a network or FUSE file system. There, a failed write can mean that earlier
/// writes were lost, and close may not report that again.
bool reports_errors_late(const std::filesystem::path& path);

/// Deletes a file that has lost writes, even from a read-only directory. If that fails, drops its
/// cached pages. The caller reports the loss.
void discard_damaged(const std::filesystem::path& file);

/// Closes a file that was written. If that fails, deletes the file and throws LostWriteError.
void close_written(FileDescriptor& file, const std::filesystem::path& path);

/// Where errors are reported late, drops the cached pages of the files at or below `root`, so that a hash
/// reads what is stored. A process that was killed never saw the result of closing them.
/// @return reports_errors_late(root)
bool drop_unconfirmed_cache(const std::filesystem::path& root);

/// What happens to a file whose fsync fails. A file that is kept loses its cached pages.
enum class DamagedFile { kDelete, kKeep };

/// Calls fsync for every file and directory at or below `root`, without following symbolic links. They need
/// only be readable. Tries all of them, and then throws LostWriteError for the first failure.
void sync_each_file(const std::filesystem::path& root, DamagedFile damaged);

/// Stores the renames that delivered content to `directory`. Unlike sync_folder(), it throws Error if the
/// file system supports that and fails. The content is intact, so nothing is deleted.
void require_stored_renames(const std::filesystem::path& directory);

/// Up to this many files are flushed one by one, because syncfs(2) also waits for the data of other programs.
inline constexpr std::size_t kMaxSeparateFlushes = 64;

/// Puts a file or tree that this program has written on stable storage. Throws LostWriteError after deleting
/// damaged files.
/// @param descriptor  of a file on the same file system that was opened before the writes, or -1
void flush_written(const std::filesystem::path& root, int descriptor = -1);

/// The same for content that was found at `root`, and for its name. Nothing is deleted, and what this user
/// cannot open is skipped.
void flush_existing(const std::filesystem::path& root);

/// syncfs does not reach a FUSE server, and it reports no failed write before Linux 5.8.
bool syncfs_is_sufficient(int descriptor);

/// One call of syncfs(2), which is much faster than an fsync for each of many files.
class FileSystemSync {
  public:
    /// @param descriptor  of any file there; all errors since it was opened are reported
    explicit FileSystemSync(int descriptor);

    /// Returns whether that call alone has put everything on stable storage.
    [[nodiscard]] bool stored_all() const { return error_number_ == 0 && sufficient_; }
    /// Ensures that a file or tree on this file system is on stable storage, with sync_each_file() where
    /// syncfs does not guarantee that. Throws LostWriteError.
    void require_stored(const std::filesystem::path& root, DamagedFile damaged) const;

  private:
    int error_number_;
    bool sufficient_;
};

}  // namespace shoal
