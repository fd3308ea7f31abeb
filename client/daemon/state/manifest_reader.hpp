#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "client/daemon/api/torrent_view.hpp"
#include "common/base/mutex.hpp"

namespace shoal::daemon {

/// Reads manifests of `state.db` over a connection of its own: from any thread, also while the store writes.
/// It opens that one for the first manifest and keeps it.
class ManifestReader {
  public:
    explicit ManifestReader(std::filesystem::path database);
    ManifestReader(const ManifestReader&) = delete;
    ManifestReader& operator=(const ManifestReader&) = delete;
    ~ManifestReader();

    /// Throws Error (kFileSystem), also where there is none.
    std::string read(TorrentNumber torrent);

  private:
    struct Connection;

    const std::filesystem::path database_;
    Mutex mutex_;
    std::unique_ptr<Connection> connection_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::daemon
