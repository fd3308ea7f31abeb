#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/channels/follow/package_swarm.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::daemon {

/// Gets the packages of one channel's releases. A tracker sends a package itself, or names the torrent by
/// which followers pass it on. This host then seeds that torrent for a minute.
class PackageFetch {
  public:
    using Time = std::chrono::steady_clock::time_point;

    struct Result {
        std::string package;  ///< not verified yet
        std::string source;   ///< the URL of the tracker that has sent or described it
        std::string failure;  ///< why no tracker has answered; empty: one has
    };

    /// The references must outlive it.
    PackageFetch(std::string channel, fetch::HttpRequests& http, client::Swarm& swarm,
                 PackageDirectory& directory);
    PackageFetch(const PackageFetch&) = delete;
    PackageFetch& operator=(const PackageFetch&) = delete;
    ~PackageFetch() { cancel(); }

    /// Repeats a request that is under way.
    /// @param trackers  announce URLs; at least one
    void use_trackers(std::vector<std::string> trackers);
    /// Replaces the current request.
    /// @param with_index  false: a manifest without its chunk index will do
    void start(const channel::ReleaseName& release, bool with_index);
    void cancel();

    /// The release of the last start().
    [[nodiscard]] const channel::ReleaseName& release() const { return release_; }
    [[nodiscard]] bool is_active() const { return request_ != 0 || download_ != nullptr; }
    [[nodiscard]] bool owns(fetch::HttpLoop::Id id) const { return id == request_; }

    // A result ends the request.
    std::optional<Result> take(const fetch::HttpLoop::News& news, Time now);
    /// Call it after the swarm's events, and at least once a second.
    std::optional<Result> poll(Time now);

  private:
    struct Seeded {
        std::unique_ptr<PackageSwarm> swarm;
        Time until;
    };

    [[nodiscard]] const std::string& tracker() const { return trackers_[asked_ % trackers_.size()]; }
    [[nodiscard]] std::string url() const;
    void ask();
    void download(channel::PackageTorrent torrent, Time now);
    void seed(const std::string& package, Time now);
    void keep(std::unique_ptr<PackageSwarm> swarm, Time now);
    void leave(const channel::PackageTorrent& torrent);
    void ask_without_peers(const Error& failure);

    std::string channel_;
    fetch::HttpRequests& http_;
    client::Swarm& swarm_;
    PackageDirectory& directory_;
    std::vector<std::string> trackers_;
    std::size_t asked_ = 0;          ///< the position of the tracker, modulo their number
    std::size_t trackers_left_ = 0;  ///< that have not failed for this request
    channel::ReleaseName release_;
    bool with_index_ = true;
    bool use_peers_ = true;
    fetch::HttpLoop::Id request_ = 0;
    std::unique_ptr<PackageSwarm> download_;
    std::uint64_t downloaded_ = 0;  ///< bytes, at the last poll()
    Time stalled_at_;               ///< when the tracker is asked again, unless more arrives
    std::deque<Seeded> seeded_;     ///< the oldest first
};

}  // namespace shoal::daemon
