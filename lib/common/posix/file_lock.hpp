#pragma once

#include <sys/types.h>

#include <filesystem>

#include "common/posix/file_descriptor.hpp"

namespace shoal {

/// An exclusive flock(2) on a file or directory, for as long as the object lives.
class FileLock {
  public:
    enum class State {
        kNone,  ///< nothing is open
        kHeld,
        kBusy,         ///< another process holds it
        kUnsupported,  ///< the file system gives no lock: NFS without its lock service, some FUSE ones
    };

    FileLock() = default;
    /// Tries once to lock `file`, which stays open whatever the result is.
    explicit FileLock(FileDescriptor file);
    /// The same for a file that is created where it is missing. Throws Error (kFileSystem).
    /// @param flags  of open(2), in addition to those that create the file
    FileLock(const std::filesystem::path& file, mode_t mode, int flags = 0);

    /// NFS and SMB turn flock(2) into a lock on all bytes, which would block SQLite's own locks. On a network
    /// file system, this trades a held lock for one on a byte that SQLite does not use.
    void admit_sqlite();

    [[nodiscard]] State state() const { return state_; }
    [[nodiscard]] int descriptor() const { return file_.get(); }
    /// Is the locked file still the one with that name? The lock stays with it when it is deleted or renamed.
    [[nodiscard]] bool is_at(const std::filesystem::path& file) const;

  private:
    FileDescriptor file_;
    State state_ = State::kNone;
};

}  // namespace shoal
