#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/posix/file_stamp.hpp"
#include "common/posix/writer_watch.hpp"

namespace shoal::client {

/// The stamp that each file of a download has if only the session has written to it. The session compares the
/// stamp before each write, and records it afterwards. Its owner can therefore tell without reading whether
/// the verified pieces are still in the files. Files are numbered without padding. For any thread.
class WrittenFiles {
  public:
    using Stamp = std::optional<FileStamp>;  ///< none: the file does not exist

    /// Expects that none of the files exists.
    /// @param remote  the files are on a network or FUSE file system. There, times change when the server
    ///                receives a write, so they are compared only while a file is closed.
    WrittenFiles(std::size_t files, bool remote) : parts_file_(files), remote_(remote), entries_(files + 1) {}

    /// The number of the file with the parts of unwanted files. A delivery renames it, so its ctime is
    /// ignored.
    [[nodiscard]] std::size_t parts_file() const { return parts_file_; }
    [[nodiscard]] bool is_remote() const { return remote_; }
    /// Returns whether the session has any file open for writing.
    [[nodiscard]] bool has_open_files() const;

    /// Returns whether a write has found its file changed. It makes no system call.
    [[nodiscard]] bool saw_change() const;
    /// Returns the expected stamp. If the file has changed, no file can have that stamp.
    [[nodiscard]] Stamp expected(std::size_t file);
    /// Returns whether only the session has changed the file.
    /// @param present  returns its stamp; it may be called twice
    [[nodiscard]] bool is_unchanged(std::size_t file, const std::function<Stamp()>& present);
    /// The same for an open file, whose bytes stay as they are when it is deleted.
    [[nodiscard]] bool is_unchanged(std::size_t file, int descriptor);
    /// Accepts the file as it is.
    void reset(std::size_t file, const Stamp& stamp);
    void mark_changed(std::size_t file);

    /// Makes the session's writes through one descriptor. Destroy it before that is closed.
    class Writer {
      public:
        Writer(std::shared_ptr<WrittenFiles> files, std::size_t file, int descriptor);
        Writer(const Writer&) = delete;
        Writer& operator=(const Writer&) = delete;
        ~Writer();

        /// Also notices other writers that the stamps miss, because they wrote at the same time as this one.
        void watch(const std::string& path);
        /// Calls `write`, and returns its result, which is 0 or errno. Returns ESTALE instead if the file has
        /// been deleted or truncated.
        [[nodiscard]] int write(const std::function<int()>& write) const;

      private:
        [[nodiscard]] bool begin_write() const;
        void end_write() const;

        const std::shared_ptr<WrittenFiles> files_;
        const std::size_t file_;
        const int descriptor_;
        const bool had_name_;  ///< some FUSE file systems report no links for any file
    };

  private:
    struct Entry {
        Stamp stamp;
        int writes = 0;  ///< in progress; the times mean nothing meanwhile
        bool changed = false;
    };

    /// Returns the entry, after asking the file's watch.
    Entry& watched_entry(std::size_t file) SHOAL_REQUIRES(mutex_);
    [[nodiscard]] bool matches(std::size_t file, const Stamp& present) const SHOAL_REQUIRES(mutex_);

    const std::size_t parts_file_;
    const bool remote_;
    mutable Mutex mutex_;
    std::vector<Entry> entries_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::size_t, std::unique_ptr<WriterWatch>> watches_ SHOAL_GUARDED_BY(mutex_);
    int open_files_ SHOAL_GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::client
