#pragma once

#include <atomic>
#include <chrono>
#include <libtorrent/session.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/session/discovery/local_discovery.hpp"
#include "client/session/discovery/refused_peers.hpp"
#include "client/session/disk/disk_io.hpp"
#include "client/session/disk/disk_times.hpp"
#include "client/session/fanout/fan_out.hpp"
#include "client/session/interop/utp_refusal.hpp"
#include "client/session/membership/member_keys.hpp"
#include "client/session/membership/member_tls.hpp"
#include "client/session/paths/card_traffic.hpp"
#include "client/session/paths/host_cards.hpp"
#include "client/session/stripes/stripe_sessions.hpp"
#include "client/session/torrent_plugins.hpp"
#include "client/session/transport/yielding_sockets.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/swarm/zone_traffic.hpp"

namespace shoal::client {

/// The libtorrent sessions of a process, with their plugins: the main one, which has all torrents, and with
/// several network threads the additional ones for stripes.
///
/// libtorrent calls plugins in the order in which they were added, and each can hide a message from the later
/// ones. These orders matter, and plugin_order_test.cpp checks them:
///
/// 1. Membership is first: MemberTls replaces the socket, and CheckedPeer hides outsiders from the others.
/// 2. MetadataSender precedes libtorrent's metadata exchange, which allocates the size that a peer names.
/// 3. The torrent plugin DialNow precedes FastPaths, which dials through it.
class Sessions {
  public:
    /// @param refused  see UtpRefusal
    Sessions(const SessionProfile& profile, const std::shared_ptr<std::atomic<bool>>& refused);
    Sessions(const Sessions&) = delete;
    Sessions& operator=(const Sessions&) = delete;
    ~Sessions() { stripes_.reset(); }

    [[nodiscard]] libtorrent::session& main() { return main_; }
    /// Null with one network thread.
    [[nodiscard]] StripeSessions* stripes() const { return stripes_.get(); }
    /// Null if the sessions are open to everyone.
    [[nodiscard]] const std::shared_ptr<MemberKeys>& members() const { return members_; }
    [[nodiscard]] const HostCards& cards() const { return *cards_; }
    [[nodiscard]] std::vector<CardUse> card_use() const { return card_traffic_->totals(); }
    [[nodiscard]] ZoneTraffic zone_traffic() const;
    /// See zone_tag.hpp; empty without a zone.
    [[nodiscard]] std::string zone_tag() const { return zone_->tag(); }
    /// Shortens the tick, which a session without rate limits does not need.
    void prepare_for_limits();
    [[nodiscard]] const FanOut& fan_out() const { return fan_out_; }
    [[nodiscard]] const PluginNews& news() const { return news_; }
    [[nodiscard]] const disk::DiskTimes& disk_times() const { return *disk_times_; }
    /// Includes those of stripes, which write through the files of the main session.
    std::vector<disk::Disk::LostWrite> take_lost_writes() { return (*disk_)->take_lost_writes(); }

    /// For the main network thread. Leaves out the stripes, except for their payload.
    [[nodiscard]] TorrentStatus status(const libtorrent::torrent_handle& torrent) const;
    /// Does nothing without local discovery.
    void announce_locally(const libtorrent::torrent_handle& torrent) const;

    /// For the main network thread.
    disk::Disk& main_disk() { return **disk_; }

    [[nodiscard]] std::vector<StripeView> stripe_views() const {
        return stripes_ ? stripes_->views() : std::vector<StripeView>();
    }
    /// Adds a torrent's stripes, if it has any, to what the main session reports. See StripeView.
    template <class Report>
    [[nodiscard]] Report with_stripes(const libtorrent::torrent_handle& torrent, Report report) const {
        for (const StripeView& view : stripe_views())
            if (view.whole == torrent) view.add_to(report);
        return report;
    }

    /// Blocks the addresses that the plugins have reported, in all sessions, and unblocks those whose time is
    /// up.
    void update_ip_filter();
    /// Applies a change of the membership to all sessions, and returns whether there was one.
    bool update_membership();
    /// Follows the addresses and links of the machine, and returns whether one has changed.
    bool update_cards();

  private:
    using Clock = std::chrono::steady_clock;

    void add_plugins(libtorrent::session& session) const;
    [[nodiscard]] std::unique_ptr<StripeSessions> start_stripe_sessions();
    libtorrent::session start_main(const std::shared_ptr<std::atomic<bool>>& refused);

    const SessionProfile profile_;
    const NetworkProfile& network_;
    std::shared_ptr<HostCards> cards_ = std::make_shared<HostCards>(profile_);
    std::shared_ptr<CardTraffic> card_traffic_ = std::make_shared<CardTraffic>(cards_);
    std::shared_ptr<OwnZone> zone_;
    Clock::time_point next_zone_update_ = Clock::now() + std::chrono::seconds(5);
    std::shared_ptr<MemberKeys> members_;
    std::vector<std::shared_ptr<MemberTls>> member_tls_;  ///< one for each session, or none
    std::weak_ptr<UtpRefusal> utp_refusal_;
    std::shared_ptr<LocalDiscovery> local_discovery_;  ///< may be null
    std::shared_ptr<RefusedPeers> refused_peers_ = std::make_shared<RefusedPeers>(profile_.peers_from);
    std::shared_ptr<disk::DiskTimes> disk_times_ = std::make_shared<disk::DiskTimes>();
    std::shared_ptr<disk::Disk*> disk_;
    bool has_short_tick_ = false;
    std::shared_ptr<YieldingSockets> yielding_;  ///< null unless the profile yields
    FanOut fan_out_;
    PluginNews news_;
    std::map<std::string, Clock::time_point> blocked_;
    std::unique_ptr<StripeSessions> stripes_;  ///< starts first, while no other thread reads the environment
    libtorrent::session main_;
};

}  // namespace shoal::client
