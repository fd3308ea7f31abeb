#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <vector>

#include "client/receive/replacement/file_set.hpp"
#include "client/receive/replacement/place.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "client/receive/update/tree_update.hpp"
#include "common/posix/file_lock.hpp"

namespace shoal::client {

/// Returns DIR/.shoal-push-HASH, the FileSet of what pushes created at DIR/NAME.
std::filesystem::path push_record_of(const Place& place);

/// DIR/.shoal-push-HASH.work, which exists while any command replaces DIR/NAME:
///
///     lock                  held by the process that changes DIR/NAME or its record
///     progress              a ProgressMarker of that process
///     N.extra/ or N.old/    one delivery; the suffix is that of the name to which its remaining files move
///         disposable        a FileSet, written before anything moves
///         transit, old      see UpdatePaths
///         update/           the scratch directory of the TreeUpdate
///     N.stand-ins.extra/    its stand-ins as `transit`, and the directories that are aside as `old`
///
/// Only the entries in `disposable` are ever deleted. So a file survives even if it was written during the
/// delivery, and the same steps finish both a normal delivery and one that was killed. The functions throw
/// Error (kFileSystem), and those after try_lock() need the lock.
class WorkDirectory {
  public:
    struct Moved {
        std::filesystem::path to;
        std::uint64_t entries = 0;
        bool is_old_version = false;  ///< it is NAME.old
    };

    explicit WorkDirectory(Place place);
    WorkDirectory(const WorkDirectory&) = delete;
    WorkDirectory& operator=(const WorkDirectory&) = delete;
    /// Removes the directory if this object locked it and it is empty.
    ~WorkDirectory();

    [[nodiscard]] bool exists() const;
    /// Creates the directory. Returns false if another process is using it.
    bool try_lock();
    /// For the holder of the lock to touch, and for others to watch.
    [[nodiscard]] ProgressMarker progress_marker() const;

    void save_record(const FileSet& record) const;
    /// @param keep_old  nothing is deleted from `old`, which becomes NAME.old
    [[nodiscard]] UpdatePaths begin_delivery(const std::filesystem::path& staged, const FileSet& disposable,
                                             bool keep_old) const;
    /// Puts the renames of a delivery on stable storage.
    void store_renames(const UpdatePlan& plan) const;
    /// Deletes what is disposable from all deliveries, and moves the rest beside the destination.
    /// @param step  called for each entry
    /// @param name  that the rest is named after; empty: DIR/NAME
    std::vector<Moved> finish_deliveries(const std::function<void()>& step,
                                         const std::filesystem::path& name = {}) const;
    /// Finishes the renames of deliveries that were killed, and then those deliveries.
    /// @param staging  gets its content back, if the renames of that had not begun; may be null
    void recover(const std::function<void()>& step, const std::function<void(const std::string&)>& warn,
                 const StagingFolder* staging = nullptr) const;

  private:
    Place place_;
    std::filesystem::path path_;
    FileLock lock_;
};

}  // namespace shoal::client
