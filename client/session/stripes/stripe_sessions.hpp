#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <libtorrent/session.hpp>
#include <memory>
#include <vector>

#include "client/session/fanout/fan_out.hpp"
#include "client/session/stripes/limit_shares.hpp"
#include "client/session/stripes/stripe_set.hpp"
#include "client/session/stripes/stripe_view.hpp"

namespace shoal::client {

/// Bytes a second; 0 is no limit.
struct RateLimits {
    std::uint64_t down = 0;
    std::uint64_t up = 0;
    int priority = 0;  ///< only of a torrent
    [[nodiscard]] bool any() const { return down != 0 || up != 0; }
};

/// The additional sessions in which stripes run. Belongs to the thread that drives the Swarm.
class StripeSessions {
  public:
    /// Starts no session yet. `context` lacks its links.
    StripeSessions(StripeContext context, FanOutOptions fan_out);
    StripeSessions(const StripeSessions&) = delete;
    StripeSessions& operator=(const StripeSessions&) = delete;
    /// Must come before the end of the main session.
    ~StripeSessions();

    /// Starts the sessions, several at a time. Call it once.
    /// @param add_plugins  is then called for each
    void start(std::vector<lt::session_params> params, const std::shared_ptr<disk::DiskTimes>& times,
               const std::function<void(lt::session&)>& add_plugins);
    /// Lets the large torrents of `main` use the sessions.
    void attach(lt::session& main, std::shared_ptr<disk::Disk*> disk);

    /// Adds what the stripes have transferred to the totals of their torrents. For the network thread of the
    /// main session.
    void count_payload() const;
    /// Does the same, and returns the torrents that run stripes or have done so.
    [[nodiscard]] std::vector<StripeView> views() const;
    void set_ip_filter(const lt::ip_filter& filter);

    /// Call this several times a second. It divides the limits between the sessions that are in use.
    /// @param of_torrent  returns the limits that the user gave a torrent of the main session
    void step(RateLimits of_all, const std::function<RateLimits(const lt::torrent_handle&)>& of_torrent);

  private:
    class Registry;
    struct Session {
        std::unique_ptr<FanOut> fan_out;
        lt::session session;
    };

    void sample_traffic();

    const std::shared_ptr<StripeContext> context_;
    const FanOutOptions fan_out_;
    std::vector<std::unique_ptr<Session>> sessions_;
    std::shared_ptr<Registry> registry_;
    lt::session_handle main_;

    std::chrono::steady_clock::time_point next_step_;
    LimitShares down_;  ///< by session, with the main one last
    LimitShares up_;
    bool was_limited_ = false;
};

}  // namespace shoal::client
