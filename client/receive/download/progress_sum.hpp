#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>

#include "client/receive/download/download_types.hpp"
#include "client/swarm/torrent_status.hpp"
#include "common/base/rate_meter.hpp"

namespace shoal::client {

/// Many downloads as one, each known by its info-hash. Rates come from the bytes of all of them: a small blob
/// is done before it has a rate of its own.
class ProgressSum {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;

    ProgressSum(std::size_t torrents, TimePoint now);

    void seen(const std::string& info_hash, const TorrentStatus& status);
    void done(const std::string& info_hash, const DownloadResult& result);
    /// It has left the swarm, done or not: its peers count no longer.
    void left(const std::string& info_hash);

    /// "[####----]  43%  13 of 30 done  1.0 MB/s  5 peers"
    [[nodiscard]] std::string line(TimePoint now);

  private:
    struct Part {
        std::uint64_t bytes = 0;
        std::uint64_t bytes_have = 0;
        std::uint64_t downloaded = 0;
        std::uint64_t uploaded = 0;
        int peers = 0;
        std::size_t done = 0;
    };
    void replace(Part& before, const Part& now);

    std::size_t torrents_;
    std::unordered_map<std::string, Part> parts_;
    Part sum_;
    RateMeter down_;
    RateMeter up_;
};

}  // namespace shoal::client
