#pragma once

#include <sys/uio.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/disk_interface.hpp>
#include <libtorrent/file_storage.hpp>
#include <libtorrent/storage_defs.hpp>
#include <memory>
#include <shared_mutex>
#include <span>
#include <string>
#include <vector>

#include "client/session/disk/open_files.hpp"
#include "client/swarm/draft_hooks.hpp"
#include "hashing/zero_digests.hpp"

namespace shoal::client::disk {

/// Says in `error` what libtorrent is to be told of a system call that failed with `reason` (errno).
void fail(lt::storage_error& error, int reason, lt::file_index_t file, lt::operation_t operation);

using FileChoices = lt::aux::vector<lt::download_priority_t, lt::file_index_t>;

/// The content of one torrent in its files. Offsets are bytes from the torrent's start. read() and write()
/// may be called by several threads at once, the others only through exclusively().
///
/// What belongs to files that are not wanted, but comes with a piece of a wanted one, goes into one sparse
/// file beside the content, `.INFOHASH.parts`, at the place that it has in the torrent.
class Storage {
  public:
    enum class Wait { kYes, kNo };
    enum class Done { kYes, kWouldWait, kFailed };

    /// Receives the path and errno of each file that lost writes and was deleted, on any thread. All later
    /// reads and writes fail.
    using OnLoss = std::function<void(const std::string&, int)>;

    Storage(const lt::storage_params& params, OpenFiles& open_files, OnLoss on_loss = nullptr,
            DraftHooks draft = {});
    Storage(const Storage&) = delete;
    Storage& operator=(const Storage&) = delete;

    /// Runs `job` while nothing reads or writes. A JobGate orders the jobs of one session only, and stripes
    /// use this storage from other sessions.
    void exclusively(const std::function<void()>& job);
    /// Closes the files for good, before the torrent and its session end. Later reads and writes fail.
    void retire();

    [[nodiscard]] const lt::file_storage& files() const { return renamed_ ? *renamed_ : files_; }
    [[nodiscard]] const DraftHooks& draft() const { return draft_; }
    [[nodiscard]] std::int64_t offset_of(lt::piece_index_t piece, int start) const;
    [[nodiscard]] int piece_size(lt::piece_index_t piece) const;

    /// Fills `out`. With Wait::kNo only from the page cache (kWouldWait otherwise).
    Done read(std::int64_t offset, std::span<char> out, Wait wait, lt::storage_error& error);
    /// Of files that only we and readers should have open: false where somebody else wrote to one of them
    /// since it was opened, so that what was read need not be what was verified; `error` says so.
    bool untouched(std::int64_t offset, std::int64_t bytes, Wait wait, lt::storage_error& error) const;
    /// Writes `bytes` in all from `parts`, one after the other.
    void write(std::int64_t offset, std::span<const iovec> parts, std::int64_t bytes,
               lt::storage_error& error);
    /// Returns whether these bytes are all holes or padding. It leaves errors for read() to report.
    bool is_hole(std::int64_t offset, std::int64_t bytes);
    [[nodiscard]] hashing::ZeroDigests& zero_digests() { return zero_digests_; }
    /// Tells the kernel that this will be read soon and in order.
    void will_read(std::int64_t offset, std::int64_t bytes);

    /// Starts writing these bytes of the open files to the disk. Errors are left for a later sync to report.
    void write_back(std::int64_t offset, std::int64_t bytes);
    void close_files();
    /// Returns false and sets `error` if a file has lost writes.
    bool intact(lt::storage_error& error) const;
    /// Call this with the errno of a failed write, which may also concern earlier writes to that file.
    void write_failed(const std::string& path, int reason) const;
    // For the jobs that concern whole files: storage_jobs.hpp and parts_file.hpp.
    [[nodiscard]] std::string folder() const;
    [[nodiscard]] const std::string& parts_name() const { return parts_name_; }
    [[nodiscard]] const FileChoices& choices() const { return choices_; }
    [[nodiscard]] bool read_only() const { return read_only_; }
    /// Of a new file, before the umask applies.
    [[nodiscard]] mode_t permissions(lt::file_index_t file) const;
    [[nodiscard]] bool in_parts(lt::file_index_t file) const;
    [[nodiscard]] bool wanted(lt::file_index_t file) const;
    [[nodiscard]] std::string path_of(lt::file_index_t file) const;
    [[nodiscard]] std::string parts_path() const;
    /// Null where it fails; `error` says why.
    OpenFiles::File open(lt::file_index_t file, bool for_writing, lt::storage_error& error);
    /// @param file  for whom, and what an error names: libtorrent looks the file of a failed hash up
    OpenFiles::File open_parts(lt::file_index_t file, bool for_writing, lt::storage_error& error);
    void record_writes(std::shared_ptr<WrittenFiles> written);
    /// Null unless the writes are recorded.
    [[nodiscard]] WrittenFiles* recorded_writes() const { return recorded_.get(); }
    /// Returns a file's number in recorded_writes().
    [[nodiscard]] std::size_t recorded_number(lt::file_index_t file) const;
    void set_folder(std::string folder);
    void set_files(std::unique_ptr<lt::file_storage> renamed) { renamed_ = std::move(renamed); }
    void set_choice(lt::file_index_t file, lt::download_priority_t choice);
    void mark_in_parts(lt::file_index_t file, bool in_parts = true);
    void clear_parts() { in_parts_.clear(); }

  private:
    /// A run of bytes of one file.
    struct Extent {
        lt::file_index_t file;
        std::int64_t in_file;
        std::int64_t in_torrent;
        std::int64_t bytes;
    };

    /// Shared with the open files, which can outlive the storage.
    struct Losses {
        OnLoss report;
        std::atomic<int> error_number = 0;
        void add(const std::string& path, int reason);
    };

    OpenFiles::File create(int index, const std::string& path, std::int64_t size, mode_t mode);
    /// Calls `visit` for each file in the range until it returns false.
    void for_each_extent(std::int64_t offset, std::int64_t bytes,
                         const std::function<bool(const Extent&)>& visit) const;
    /// Keeps exclusive jobs out. Returns no lock if it would have to wait and may not, or with an error if
    /// the storage is retired or has lost writes.
    std::shared_lock<std::shared_mutex> enter(Wait wait, lt::storage_error& error) const;
    /// Checks for one whole file among so many that it would be closed before its next use.
    [[nodiscard]] bool is_used_once(const Extent& extent) const;
    /// Creates, writes and closes such a file. Returns false, without an error, if it cannot create it.
    bool write_new_file(const Extent& extent, std::span<iovec> parts, lt::storage_error& error);
    Done read_extent(const Extent& extent, char* out, Wait wait, lt::storage_error& error);
    void write_extent(const Extent& extent, std::span<iovec> parts, lt::storage_error& error);

    const lt::file_storage& files_;
    std::unique_ptr<lt::file_storage> renamed_;
    OpenFiles& open_files_;
    const std::shared_ptr<Losses> losses_ = std::make_shared<Losses>();
    const int piece_length_;
    const std::int64_t total_size_;
    const bool read_only_;
    const DraftHooks draft_;
    std::shared_ptr<WrittenFiles> recorded_;
    std::vector<lt::file_index_t> padding_;  ///< in ascending order, if the writes are recorded
    Mutex creating_;  ///< a second descriptor for writing would pass for that of another program
    hashing::ZeroDigests zero_digests_;
    mutable std::shared_mutex in_use_;
    mutable Mutex turnstile_;  ///< without it, overlapping reads would keep an exclusive job out forever
    std::atomic<bool> exclusive_ = false;
    bool retired_ = false;
    std::string folder_;
    std::string parts_name_;
    FileChoices choices_;
    std::atomic<bool> written_{false};  // by us: the times of the files say nothing then
    std::vector<bool> in_parts_;        // one a file, as far as any is; empty: none
};

}  // namespace shoal::client::disk
