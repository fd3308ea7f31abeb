#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <system_error>
#include <utility>

#include "client/session/disk/writable_mapping.hpp"
#include "client/swarm/written_files.hpp"
#include "common/base/mutex.hpp"
#include "common/posix/file_stamp.hpp"

namespace shoal::client::disk {

/// Returns what is left of `parts` after their first `bytes`.
std::span<iovec> consume(std::span<iovec> parts, std::int64_t bytes);

/// Writes all of `parts`, which it may change. Returns 0 or errno.
int write_at(int descriptor, std::int64_t offset, std::span<iovec> parts);

/// Creates the missing directories above `path`.
std::error_code create_parents(const std::string& path);

/// A file to open for writing.
struct WriteTarget {
    std::string path;
    std::int64_t size = 0;                    ///< a shorter file is extended to it
    mode_t permissions = 0666;                ///< of a new file, before the umask applies
    std::shared_ptr<WrittenFiles> written{};  ///< records the writes; may be null
    std::size_t number = 0;                   ///< in `written`
    std::string root{};                       ///< the torrent's directory; with `written`, it must exist
};

/// A file descriptor that is closed with its last user.
class OpenFile {
  public:
    /// Receives errno if the file may have lost accepted writes. It runs on any thread, and must not use
    /// OpenFiles.
    using OnLoss = std::function<void(int)>;

    /// @param on_loss  empty if the file is open only for reading
    OpenFile(int descriptor, OnLoss on_loss);
    OpenFile(const OpenFile&) = delete;
    OpenFile& operator=(const OpenFile&) = delete;
    ~OpenFile();

    [[nodiscard]] int descriptor() const { return descriptor_; }
    [[nodiscard]] bool writable() const { return on_loss_ != nullptr; }
    /// Has it the size and the time of modification that it was opened with?
    [[nodiscard]] bool as_opened() const;
    /// Call this once, before the first write. Returns 0 or errno.
    int prepare(const WriteTarget& target);
    /// Runs an operation that modifies the file, and records it. Both return 0 or errno.
    int modify(const std::function<int()>& operation) const;
    /// Writes all of `parts`, which it may change. For any thread.
    /// @return 0, or errno
    int write(std::int64_t offset, std::span<iovec> parts, std::int64_t bytes) const;

  private:
    [[nodiscard]] FileStamp stamp() const;

    int descriptor_;
    OnLoss on_loss_;
    FileStamp opened_;
    std::optional<WrittenFiles::Writer> recorder_;
    mutable std::atomic<int> writers_ = 0;  ///< threads in an ordinary write
    mutable std::once_flag map_once_;
    mutable std::optional<WritableMapping> mapping_;
};

/// The files that all torrents of a session have open: at most so many, the one used longest ago closed
/// first. For any thread.
class OpenFiles {
  public:
    using File = std::shared_ptr<const OpenFile>;
    using Owner = const void*;

    /// An open file shows a foreign write at the next read, and so the last ones stay open.
    static constexpr std::size_t kKeptIdle = 16;

    void limit(std::size_t count);

    /// Null where it is not open, or not for writing though that is wanted.
    File find(Owner owner, int index, bool for_writing);
    /// Opens `path` for reading and remembers it as file `index` of `owner`.
    /// @return null where it fails, and errno says why
    File open(Owner owner, int index, const std::string& path);
    /// The same for writing too. A missing file is created with its directories, unless it had recorded data.
    File create(Owner owner, int index, const WriteTarget& target, OpenFile::OnLoss on_loss);
    void close_all(Owner owner);
    /// Closes the files that nobody has used since the last call, down to kKeptIdle. That may block.
    void close_idle();
    /// Whether close_idle() may find any.
    [[nodiscard]] bool has_many();

  private:
    using Key = std::pair<Owner, int>;
    struct Entry {
        Key key;
        File file;
        bool was_used = true;  ///< since the last close_idle()
    };

    File remember(Owner owner, int index, const File& file);
    void forget_oldest() SHOAL_REQUIRES(mutex_);

    Mutex mutex_;
    std::size_t limit_ SHOAL_GUARDED_BY(mutex_) = 500;
    std::list<Entry> used_ SHOAL_GUARDED_BY(mutex_);  // last used first
    std::map<Key, std::list<Entry>::iterator> by_key_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client::disk
