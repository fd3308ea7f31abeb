#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <vector>

#include "client/receive/replacement/file_set.hpp"
#include "client/receive/replacement/tree_exchange.hpp"
#include "common/posix/file_lock.hpp"

namespace shoal::client {

/// Returns DIR/.shoal-push-HASH, the FileSet of what pushes created at DIR/NAME.
std::filesystem::path push_record_of(const Place& place);

/// DIR/.shoal-push-HASH.work, which exists while DIR/NAME is being replaced:
///
///     lock                  held by the process that changes DIR/NAME or its record
///     N.extra/ or N.old/    one delivery; the suffix is that of the name to which its remaining files move
///         disposable        a FileSet, written before anything moves
///         transit, old      see ExchangePaths
///
/// Only the entries in `disposable` are ever deleted. So a file survives even if it was written during the
/// delivery, and the same steps finish both a normal delivery and one that was killed. The functions throw
/// Error (kFileSystem), and those after try_lock() need the lock.
class WorkDirectory {
  public:
    struct Moved {
        std::filesystem::path to;
        std::uint64_t entries = 0;
    };

    explicit WorkDirectory(Place place);
    WorkDirectory(const WorkDirectory&) = delete;
    WorkDirectory& operator=(const WorkDirectory&) = delete;
    /// Removes the directory if this object locked it and it is empty.
    ~WorkDirectory();

    [[nodiscard]] bool exists() const;
    /// Creates the directory. Returns false if another process is using it.
    bool try_lock();

    void save_record(const FileSet& record) const;
    /// @param keep_old  nothing is deleted from `old`, which becomes NAME.old
    [[nodiscard]] ExchangePaths begin_delivery(const FileSet& disposable, bool keep_old) const;
    /// Deletes what is disposable from all deliveries, and moves the rest beside the destination.
    /// @param step  called for each entry
    std::vector<Moved> finish_deliveries(const std::function<void()>& step) const;

  private:
    Place place_;
    std::filesystem::path path_;
    FileLock lock_;
};

}  // namespace shoal::client
