#pragma once

#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "channel/release.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/channels/follow/follower_calls.hpp"
#include "client/channels/follow/kept_releases.hpp"
#include "client/channels/follow/release_fetch.hpp"
#include "client/channels/follow/repair_limit.hpp"
#include "client/channels/follow/trusted_head.hpp"
#include "client/daemon/api/channels.hpp"
#include "client/hooks/hook_runner.hpp"

namespace shoal::daemon {

/// One channel that this machine follows. What it is to do next follows from three things: the newest head
/// that may be believed, which releases are here, and where the link `current` leads. So it can be killed at
/// any moment, and goes on from what it finds.
///
///     Idle        the current release is the one that this host is to have
///     Obtaining   it comes: see ReleaseFetch
///     Checking    --check looks at it, unless it was healthy here before
///     Telling     `current` leads to it, and --on-switch tells those who use it
///
///     Idle -> Obtaining -> Checking -> Telling -> Idle
///
/// A release that is here is not fetched. Where --check or --on-switch fails, this host gives the head up:
/// the release that was healthy last is the one to have, until there is a newer head. A newer head may come
/// in each state. If it only adds releases, the one under way is finished first, for as long as it receives
/// data; otherwise a slow host would never switch. Any other head, and any new root, ends that work.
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
    [[nodiscard]] const FollowHooks& hooks() const { return hooks_; }
    [[nodiscard]] FollowView view() const;
    /// What limits the download; empty: nothing, or there is no download.
    [[nodiscard]] std::string bottleneck() const;
    [[nodiscard]] const std::optional<channel::SignedHead>& head() const { return trust_.head(); }
    /// The release whose torrent was added last, since the daemon's start.
    [[nodiscard]] const std::optional<channel::SignedRelease>& released() const { return fetch_.released(); }
    /// Of the newest head.
    [[nodiscard]] std::int64_t sequence() const { return head() ? head()->head.sequence : 0; }

    /// Goes on with what is to be done. Once after it was made; then the functions below see to that.
    void go_on();
    /// Whatever way it came.
    /// @return why it is not believed; empty: it is, or is known
    std::string take_head(std::string_view head, HeadSource source = HeadSource::kOperator);
    /// The next root, of which the old one's keys tell whether it may be believed. False: it may not.
    bool take_root(std::string_view file);
    /// The operator's word: another placement, other labels and programs, and what has failed is tried again.
    /// @param root  believed as the first one was, whatever roots are between; an older one changes nothing
    void change(std::string_view root, std::vector<std::string> labels, FollowHooks hooks,
                Placement placement);
    /// Does it wait for the manifest of this release?
    [[nodiscard]] bool asks_for(const channel::ReleaseName& name) const { return fetch_.asks_for(name); }
    /// @param content  what to start from in place of the current release; empty: that
    void take_package(std::string_view bytes, std::string_view source, const std::string& content = {});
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
    /// Its torrents go, their content stays.
    void leave();

  private:
    struct Idle {};
    struct Obtaining {};
    struct Checking {
        channel::ReleaseName name;
    };
    struct Telling {
        channel::ReleaseName name;
    };

    /// What a step throws holds this channel up, is told, and is tried again later.
    void guarded(const std::function<void()>& step);
    /// To be saved before anybody acts on it, and within a second in any case.
    void changed();
    void save();
    /// Where the disk is full: older releases go.
    void make_room();
    void tidy(std::size_t keep, KeptReleases::Retain retain = KeptReleases::Retain::kAll);
    /// An older release that is on its way would cost the new one time. It stays until the new one is known:
    /// without a tracker only its peers can tell of that.
    void drop_overtaken();
    void step();
    /// Ends the work on any other release, and starts on the one that the head assigns to this host.
    void move_to_head();
    /// Whether the work on `release` is under way and makes progress.
    [[nodiscard]] bool is_advancing(const channel::ReleaseName& release) const;
    /// Applies the RepairLimit if `release` is the current one.
    bool may_repair(const LocalRelease& release);
    /// Compares the channel's directory with what it should hold, every few seconds.
    void inspect();
    /// Whether `current` leads to another release than the due one, or to none, although that one is here.
    [[nodiscard]] bool is_behind() const;
    /// The release that the head wants here; none: the first one is for others.
    [[nodiscard]] std::optional<channel::ReleaseName> due() const;
    [[nodiscard]] bool gave_up() const { return head() && record_.given_up == sequence(); }
    /// What `current` is to be; none: whatever it is.
    [[nodiscard]] std::optional<channel::ReleaseName> goal() const;

    /// The torrent of the begun or else the newest release, while that is incomplete.
    [[nodiscard]] std::optional<TorrentNumber> download() const;
    void obtain(const channel::ReleaseName& name);
    void check(const LocalRelease& release);
    void switch_to(LocalRelease& release);
    /// Once `current` leads to it. After a crash in between too.
    void tell(LocalRelease& release);
    void told(LocalRelease& release);
    void give_up(const channel::ReleaseName& release, const std::string& why);
    /// Somebody has changed its files, or nobody has verified them yet.
    void fetch_again(const LocalRelease& release);

    FollowRecord record_;
    FollowHooks hooks_;
    std::string host_;
    FollowerCalls& calls_;
    TrustedHead trust_;
    KeptReleases kept_;
    ReleaseFetch fetch_;
    RepairLimit repairs_;
    std::variant<Idle, Obtaining, Checking, Telling> state_;
    std::optional<channel::ReleaseName> begun_;  ///< superseded, but switched to before the head's release
    std::optional<std::int64_t> full_since_;  ///< no download has ended since the disk was full at this time
    std::string trouble_;                     ///< what holds it up, beside fetch_'s own
    bool obstructed_ = false;  ///< `current` is not repaired, because that would delete somebody's data
    bool skipped_ = false;     ///< a long download was abandoned, and none has ended since
    bool unsaved_ = false;
    bool overtaken_ = false;  ///< a new head came, and drop_overtaken() is still to be done
    std::int64_t again_at_ = 0;
};

}  // namespace shoal::daemon
