#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "channel/package_torrent.hpp"
#include "client/swarm/torrent_spec.hpp"

namespace shoal::client {
class Swarm;
}

namespace shoal::daemon {

/// The directory for the files of PackageSwarm. Nothing in it outlasts the daemon's run.
class PackageDirectory {
  public:
    explicit PackageDirectory(std::filesystem::path path);
    /// Returns an unused path. Throws Error (kFileSystem).
    std::filesystem::path next_file();

  private:
    std::filesystem::path path_;
    std::uint64_t files_ = 0;
};

/// This host's membership in the swarm of one channel::PackageTorrent. It is not one of the daemon's
/// torrents, so it is neither listed nor saved.
class PackageSwarm {
  public:
    /// Throws Error.
    /// @param tracker  the announce URL
    /// @param package  to seed; empty: it is downloaded
    PackageSwarm(client::Swarm& swarm, std::filesystem::path file, const std::string& tracker,
                 channel::PackageTorrent torrent, std::string_view package = {});
    PackageSwarm(const PackageSwarm&) = delete;
    PackageSwarm& operator=(const PackageSwarm&) = delete;
    ~PackageSwarm();

    [[nodiscard]] const channel::PackageTorrent& torrent() const { return torrent_; }

    struct Progress {
        std::uint64_t bytes = 0;  ///< that have arrived
        std::string package{};    ///< empty until all of it is in the file
    };
    /// Throws Error (kFileSystem).
    [[nodiscard]] Progress progress() const;

  private:
    client::Swarm& swarm_;
    std::filesystem::path file_;
    channel::PackageTorrent torrent_;
    client::TorrentId id_ = 0;
};

}  // namespace shoal::daemon
