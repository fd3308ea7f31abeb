#pragma once

#include <atomic>
#include <chrono>
#include <future>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "client/swarm/swarm.hpp"
#include "common/posix/thread_pool.hpp"
#include "manifest/manifest.hpp"
#include "sources/rate_limit.hpp"

namespace shoal::client {

/// Downloads the pieces of a release that no host has from the store that it was published from, and checks
/// them against its manifest. For the thread that drives the swarm.
class StoreSeed {
  public:
    using TimePoint = std::chrono::steady_clock::time_point;
    /// Gets the store's URL and why it has failed.
    using OnFailure = std::function<void(const std::string& url, const std::string& why)>;

    /// @param choices  see Swarm::choose_files(); they outlive this object, and may change
    StoreSeed(Swarm& swarm, TorrentId torrent, const std::string& manifest_bytes, manifest::Manifest manifest,
              const std::vector<std::int8_t>& choices, OnFailure on_failure, TimePoint now);
    ~StoreSeed() { stopping_ = true; }

    /// Call it once a second, and ten times as often while is_fetching().
    void work(TimePoint now);
    [[nodiscard]] bool is_fetching() const { return !claimed_.empty(); }
    /// Whether bytes have just arrived. On a slow link, the first whole piece takes much longer.
    [[nodiscard]] bool is_receiving() const {
        return std::chrono::steady_clock::now() < received_at_.load() + std::chrono::seconds(5);
    }
    /// Empty unless the last attempt has failed.
    [[nodiscard]] const std::string& failure() const { return failure_; }

  private:
    struct Listing;
    using FutureListing = std::shared_future<std::shared_ptr<const Listing>>;
    using Piece = std::vector<char>;
    struct Run {
        std::uint32_t first = 0;
        std::uint32_t end = 0;
        std::future<std::vector<Piece>> pieces;
    };

    void take_runs(TimePoint now);
    [[nodiscard]] bool lacks_seed(const TorrentStatus& status, TimePoint now);
    void start_runs();
    void start_run(std::uint32_t first, std::uint32_t end);
    // These run on the pool, and throw Error.
    [[nodiscard]] std::shared_ptr<const Listing> list() const;
    [[nodiscard]] std::vector<Piece> read(const Listing& listing, std::uint32_t first, std::uint32_t end);
    [[nodiscard]] std::size_t file_at(std::uint64_t offset) const;

    Swarm& swarm_;
    const TorrentId torrent_;
    const manifest::Manifest manifest_;
    const std::string hashes_;
    std::vector<std::uint64_t> offsets_{0};  ///< of each file, and of their end
    const std::vector<std::int8_t>& choices_;
    const OnFailure on_failure_;

    std::uint64_t most_bytes_ = 0;
    TimePoint progressed_at_;
    TimePoint next_look_{};
    TimePoint retry_at_{};
    std::chrono::seconds pause_{2};
    bool has_begun_ = false;
    std::string failure_;
    /// The pieces on their way from the store to the disk, with the time at which each counts as lost.
    std::map<std::uint32_t, TimePoint> claimed_;
    std::vector<Run> runs_;
    std::minstd_rand random_{std::random_device()()};
    const double rank_ = std::uniform_real_distribution()(random_);  ///< among the hosts, from 0 to 1
    FutureListing listing_;
    sources::RateLimit limit_;
    std::atomic<TimePoint> received_at_{};
    std::atomic<bool> stopping_ = false;
    ThreadPool pool_{8, "store"};
};

}  // namespace shoal::client
