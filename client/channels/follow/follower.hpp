#pragma once

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/release.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_plan.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/channels/follow/follower_calls.hpp"
#include "client/channels/follow/kept_releases.hpp"
#include "client/channels/follow/release_fetch.hpp"
#include "client/channels/follow/release_hooks.hpp"
#include "client/channels/follow/repair_limit.hpp"
#include "client/channels/follow/space_shortage.hpp"
#include "client/channels/follow/trusted_head.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/hooks/hook_runner.hpp"

namespace shoal::daemon {

/// One channel that this machine follows. Each event only updates what it knows. It then observes the host,
/// and performs what plan() decides. So it can be killed at any moment, and continues from what it finds.
///
///     download -> --check -> switch `current` -> --on-switch -> --health until it passes
///
/// If a program fails, this host rejects the release, and uses the previous one for as long as
/// Assignment::still_rejects(). A later failure of --health is only reported.
class Follower {
  public:
    /// Throws Error (kRefused) for a record whose root or ratchet is damaged.
    Follower(FollowRecord record, FollowHooks hooks, std::string host, FollowerCalls& calls);
    Follower(const Follower&) = delete;
    Follower& operator=(const Follower&) = delete;
    ~Follower() = default;

    [[nodiscard]] const std::string& name() const { return root().name; }
    [[nodiscard]] const channel::Root& root() const { return trust_.root(); }
    [[nodiscard]] const FollowRecord& record() const { return record_; }
    [[nodiscard]] const FollowHooks& hooks() const { return hooks_.options(); }
    [[nodiscard]] FollowView view() const;
    /// What limits the download; empty: nothing, or there is no download.
    [[nodiscard]] SlowView bottleneck() const;
    [[nodiscard]] const std::optional<channel::SignedHead>& head() const { return trust_.head(); }
    /// The release whose torrent was added last, since the daemon's start.
    [[nodiscard]] const std::optional<channel::SignedRelease>& released() const { return fetch_.released(); }
    /// These two are for a tracker that has lost them, and may be empty.
    [[nodiscard]] std::string head_for_trackers() const { return trust_.for_trackers(calls_.engine().now()); }
    [[nodiscard]] std::string package(const channel::Sha256& digest) const { return kept_.package(digest); }
    /// Of the newest head.
    [[nodiscard]] std::int64_t sequence() const { return head() ? head()->head.sequence : 0; }

    /// Goes on with what is to be done. Once after it was made; then the functions below see to that.
    void go_on();
    /// Whatever way it came.
    /// @return why it is not believed; empty: it is, or is known
    /// @param tracker_now  see TrustedHead::offer()
    std::string take_head(std::string_view head, HeadSource source = HeadSource::kOperator,
                          std::int64_t tracker_now = 0);
    /// The next root, of which the old one's keys tell whether it may be believed. False: it may not.
    bool take_root(std::string_view file);
    /// The operator's word: another placement, other labels and programs, and what has failed is tried again.
    /// @param root  believed as the first one was, whatever roots are between; an older one changes nothing
    void change(std::string_view root, std::vector<std::string> labels, FollowHooks hooks,
                Placement placement);
    /// Takes the part and the pin that the operator has chosen. Call change() next.
    void choose(std::vector<std::string> files, std::optional<channel::ReleaseName> pinned);
    void set_host_labels(std::vector<std::string> labels);
    /// Whether it was assigned to this host, and its root no longer says so.
    [[nodiscard]] bool is_withdrawn() const {
        return record_.assigned && !channel::files_for(root().hosts, record_.host_labels);
    }

    /// Does it wait for the manifest of this release?
    [[nodiscard]] bool asks_for(const channel::ReleaseName& name) const { return fetch_.asks_for(name); }
    /// @param content  what to start from in place of the current release; empty: that
    void take_package(std::string_view bytes, std::string_view source, const std::string& content = {});
    /// Whether it wants that release's manifest, to compare it with the download that is under way.
    [[nodiscard]] bool compares_with(const channel::ReleaseName& name) const {
        return state_.interim && compared_ == name && !fetch_.asks();
    }
    /// Abandons the download if the package's release needs far less data than the rest of it.
    void compare_with(std::string_view package, std::string_view source);
    void package_failed(const std::string& why) { fetch_.package_failed(why); }
    /// Without a manifest, where no tracker gives one: that comes from peers (BEP 9).
    /// @param peers  "HOST:PORT" of who may have it
    void take_release(const channel::SignedRelease& release, const std::vector<std::string>& peers);
    void hook_ended(const HookResult& result);
    /// @param failure  none: it is on the disk
    void written_out(const std::exception_ptr& failure = {});
    /// How far is what it fetches? Cheap.
    void look();
    /// Once a second: what was put off, and releases that nobody needs any more.
    void tick();
    /// Takes another host id, which may put it into another wave.
    void set_host(std::string host);
    /// Its torrents go, their content stays.
    void leave();

  private:
    /// What a step throws holds this channel up, is told, and is tried again later.
    void guarded(const std::function<void()>& step);
    /// To be saved before anybody acts on it, and within a second in any case.
    void changed();
    void save();
    /// @param why  of an attempt that has found the disk full
    /// @param missing  see SpaceShortage::make_room()
    void make_room(const std::string& why, std::uint64_t missing, bool fails_host = true);
    void keep_reserve(std::int64_t now);
    [[nodiscard]] Assignment assignment() const;
    /// Returns the globs for the part of each release that this host is to have.
    [[nodiscard]] std::vector<std::string> part() const;
    /// Makes the plan see a head that names the pinned release, and that never changes.
    void update_pinned_head();
    [[nodiscard]] KeptReleases::Wanted wanted() const {
        return std::bind_front(&Assignment::wants, assignment());
    }
    void tidy(std::size_t keep);
    /// Deletes the downloads that would cost the next one time. A failure is only logged.
    void drop_superseded();

    [[nodiscard]] Activity activity() const;
    [[nodiscard]] Observed observe();
    /// Performs the plan's actions until one has to be waited for.
    void reconcile();
    /// Returns false if the files of its release are being checked, so that it cannot begin yet.
    bool begin(const FollowAction& action, const Observed& observed);
    /// Ends the activity.
    void stop();
    void poll_download();
    /// Points `current` to it. After a crash in between too.
    void switch_to(LocalRelease& release);
    void mark_healthy(LocalRelease& release);
    /// The torrent of the interim or else the newest release, while that is incomplete.
    [[nodiscard]] std::optional<TorrentNumber> download() const;

    FollowRecord record_;
    std::string host_;
    FollowerCalls& calls_;
    TrustedHead trust_;
    KeptReleases kept_;
    ReleaseFetch fetch_;
    RepairLimit repairs_;
    ReleaseHooks hooks_;
    SpaceShortage space_;
    std::optional<channel::Head> pinned_head_;
    PlanState state_;
    int discarded_ = 0;         ///< downloads that have filled the disk, since one has ended
    std::string trouble_;       ///< what holds it up, beside fetch_'s own
    std::string last_trouble_;  ///< of the attempt before
    bool trouble_lasts_ = false;
    bool obstructed_ = false;  ///< these two are as they were last observed
    bool keeps_changing_ = false;
    std::optional<channel::ReleaseName> compared_;  ///< see compares_with()
    bool unsaved_ = false;
    std::int64_t again_at_ = 0;
};

}  // namespace shoal::daemon
