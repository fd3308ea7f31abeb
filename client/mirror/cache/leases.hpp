#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "client/mirror/cache/fetch_rule.hpp"
#include "client/mirror/cache/tracker_servers.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::mirror {

/// Returns 32 hex digits that nobody can guess.
std::string random_name();
/// Reads a tracker's answer to a request for a lease. Returns nothing if it is none.
std::optional<bool> grants_lease(std::string_view body);

/// Asks the trackers which host fetches a blob. All hosts ask them in the same order, and the first that
/// answers decides. For the main thread.
class Leases {
  public:
    /// @param trackers  outlive this object
    Leases(TrackerServers& trackers, const fetch::Authorize& authorize)
        : trackers_(trackers), http_(0, authorize) {}

    /// Takes or renews a lease, unless a request is pending or was sent within the last second.
    void ask(const std::string& key, std::chrono::steady_clock::time_point now);
    [[nodiscard]] LeaseAnswer answer(const std::string& key) const;
    /// Forgets the lease, and returns it if this host holds it.
    void release(const std::string& key);
    void forget(const std::string& key) { leases_.erase(key); }

    [[nodiscard]] int file_descriptor() const { return http_.file_descriptor(); }
    void take_answers();

  private:
    struct Lease {
        LeaseAnswer answer = LeaseAnswer::kNone;
        std::size_t tracker = 0;
        fetch::HttpLoop::Id pending = 0;
        std::chrono::steady_clock::time_point next_request{};
    };

    fetch::HttpLoop::Id send(const char* method, const std::string& key, const Lease& lease);
    /// Asks the first tracker from `lease.tracker` on that is not down.
    void ask_next(const std::string& key, Lease& lease);
    void take_answer(const std::string& key, Lease& lease, const fetch::HttpLoop::News& news);

    TrackerServers& trackers_;
    const std::string holder_ = random_name();
    std::map<std::string, Lease> leases_;
    fetch::HttpLoop http_;
};

}  // namespace shoal::mirror
