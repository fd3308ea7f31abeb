#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/publication.hpp"
#include "client/channels/follow/assigned_channels.hpp"
#include "client/channels/follow/follow_store.hpp"
#include "client/channels/follow/follower.hpp"
#include "client/channels/follow/follower_reports.hpp"
#include "client/channels/follow/item_exchange.hpp"
#include "client/channels/follow/package_fetch.hpp"
#include "client/channels/follow/unfollowed_releases.hpp"
#include "client/channels/tracker_api/head_feed.hpp"
#include "client/channels/tracker_api/host_reports.hpp"
#include "client/channels/tracker_api/root_feed.hpp"
#include "client/channels/tracker_api/tracker_links.hpp"
#include "client/content/file_jobs.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/daemon/api/engine.hpp"
#include "client/fleet/fleet_access.hpp"
#include "client/hooks/hook_runner.hpp"
#include "client/swarm/events.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::daemon {

/// The channels that this machine follows: a Follower each, and for all of them the connections to trackers,
/// the programs, and the thread that waits for the disk. Everything but that thread and the one of HttpLoop
/// is the daemon's loop. At rest it costs what the trackers' reminders cost.
class ChannelFollowers final : public Channels, private FollowerCalls {
  public:
    using Time = std::chrono::steady_clock::time_point;

    /// @param random  0 to 1
    ChannelFollowers(Engine& engine, client::Swarm& swarm, const std::filesystem::path& state_folder,
                     std::string host_name, std::function<double()> random, client::FleetAccess fleet);
    ~ChannelFollowers() override;

    /// Goes on with what is followed, once the engine has its torrents.
    void load();
    /// Each is readable when `work` has something to do.
    [[nodiscard]] std::vector<int> file_descriptors() const;
    /// When `work` has something to do without that.
    [[nodiscard]] std::optional<Time> deadline() const { return hooks_.deadline(); }
    void work(Time now);
    /// Once a second.
    void tick(Time now);

    /// For a daemon that stops. If it has just unfollowed its last channel, the host is being taken away, and
    /// the fleet's trackers are not to miss it.
    void report_departure() const;

    void follow(const FollowRequest& request) override;
    void unfollow(std::string_view channel) override;
    [[nodiscard]] std::vector<FollowView> followed() const override;
    [[nodiscard]] HostView host() const override {
        return {host_, http_.report_failure(fleet_.trackers({})), assigned_.labels()};
    }
    void set_labels(std::vector<std::string> labels) override;
    void report_now() override;
    std::vector<UnfollowedRelease> clean(std::string_view channel, ReleaseDeletion deletion) override {
        return clean_unfollowed(store_, channel, deletion);
    }
    void say(std::string_view channel, std::vector<std::string> items) override;
    std::string take_bundle(const std::string& bytes, const std::string& content) override;

    /// Heads and releases that came without a tracker.
    void take_item(const client::ItemReceived& received);

  private:
    struct Followed {
        std::unique_ptr<Follower> follower;
        // One a tracker.
        std::vector<std::unique_ptr<client::HeadFeed>> feeds;
        std::vector<std::unique_ptr<client::RootFeed>> roots;
        std::vector<std::string> trackers;  ///< announce URLs
        std::unique_ptr<client::HostReports> reports;
        FollowerReports progress;
        bool changed = true;   ///< there may be something to report
        bool fetches = false;  ///< that is to be reported, where it lasts
        std::unique_ptr<PackageFetch> package;
        std::int64_t hook = 0;  ///< number of the program that runs for it
        std::string hook_event;
        std::int64_t file_job = 0;
        bool leaving = false;  ///< nothing of it is saved any more
        // What came of a release otherwise.
        std::optional<channel::SignedRelease> released;
        std::vector<std::string> peers;  ///< "HOST:PORT" of who may have it
        std::optional<channel::Publication> bundled;
        std::string bundled_content;  ///< to start from; empty: none
    };

    Followed& insert(FollowRecord record, FollowHooks hooks);
    /// The hooks that the channel has after the request. Throws Error (kUsage).
    /// @param known  null: it is not followed yet
    [[nodiscard]] FollowHooks hooks_for(const FollowRequest& request, const channel::SignedRoot& root,
                                        const Follower* known) const;
    /// Stops a follower without touching its record. Its releases stay.
    void stop(Followed& one);
    /// @param keeps_hooks  for the next time that it is assigned
    void remove(const std::string& channel, bool keeps_hooks);
    void follow_assigned(FollowRecord record);
    /// Asks for the roots of the channels that trackers have listed, and leaves those that are withdrawn.
    void update_assignments();
    void require_own_folder(const std::string& channel, const std::string& folder) const;
    [[nodiscard]] channel::HostReport describe_host() const;
    [[nodiscard]] channel::FollowerReport report_of(const Followed& one, const FollowView& view) const;
    void listen(Followed& one);
    /// A member of a fleet has a token instead.
    void use_access_key(const Followed& one);
    void replace_host_id();
    /// Makes the periodic reports due: of the host itself, and of all channels.
    void report_host(Time now);
    /// Listens again if the root or the fleet file names other trackers now.
    /// @return whether it does
    bool update_trackers(Followed& one);
    Followed& of(const Follower& follower) { return followed_.at(follower.name()); }
    void take(Followed& one, const fetch::HttpLoop::News& news, Time now);
    void take_package(Followed& one, const std::optional<PackageFetch::Result>& result);
    /// @param all  also that it fetches a release: who has it within a second says that alone
    void report(Followed& one, Time now, bool all);
    [[nodiscard]] static bool is_deaf(const Followed& one);
    /// From a tracker; more may follow it there.
    void take_root(Followed& one, std::size_t tracker, const fetch::HttpLoop::News& news, Time now);
    void take_release_item(Followed& one, const client::ItemReceived& received);
    /// What is known of a release without a tracker, where that is what its follower waits for.
    void help(Followed& one);

    // FollowerCalls
    Engine& engine() override { return engine_; }
    void changed(const Follower& follower) override;
    void save(const Follower& follower) override;
    void ask_for_release(const Follower& follower, const channel::ReleaseName& name) override;
    void run(const Follower& follower, HookJob job) override;
    void stop_hook(const Follower& follower) override;
    void write_out(const Follower& follower, const std::filesystem::path& folder) override;
    void delete_later(const std::filesystem::path& folder) override;

    Engine& engine_;
    client::Swarm& swarm_;
    ItemExchange items_;
    FollowStore store_;
    PackageDirectory packages_;
    std::string host_name_;
    std::string host_;
    std::string instance_ = random_id();
    std::function<double()> random_;
    client::FleetAccess fleet_;
    client::TrackerLinks http_;
    AssignedChannels assigned_{store_, http_, fleet_};
    Time next_deletion_{};
    Time next_host_report_{};
    HookRunner hooks_;
    client::FileJobs jobs_;
    std::int64_t last_job_ = 0;
    std::int64_t last_hook_ = 0;
    client::Departures departures_;
    bool has_unfollowed_ = false;
    std::map<std::string, Followed, std::less<>> followed_;
};

}  // namespace shoal::daemon
