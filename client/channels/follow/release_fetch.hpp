#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "channel/publication.hpp"
#include "channel/release.hpp"
#include "channel/root.hpp"
#include "client/channels/follow/follow_plan.hpp"
#include "client/channels/follow/follower_calls.hpp"
#include "client/channels/follow/kept_releases.hpp"

namespace shoal::daemon {

/// One release of a channel on its way to this machine:
///
///     Idle        nothing is fetched
///     Asking      for the release's manifest
///     Fetching    the daemon's torrent brings its content, starting from that of the current release
///     WritingOut  read-only by now, and on its way to the disk
///
/// What one of its functions throws ends it: the caller calls stop(), and begin() when it tries again.
class ReleaseFetch {
  public:
    /// @param follower  whose it is
    /// @param save      the follower's record, before the daemon has a torrent that only that knows of
    ReleaseFetch(std::string channel, const Follower& follower, FollowerCalls& calls, FollowRecord& record,
                 KeptReleases& kept, std::function<void()> save);

    /// @param name  its number may be 0, for a release of which only the digest is known
    void begin(const channel::ReleaseName& name);
    /// Prepares a repair. The next begin() for this release uses the manifest that is here, because the
    /// trackers may be down or have dropped the release.
    void reopen(const LocalRelease& release);
    /// Its torrent goes on, and is found by the next begin().
    void stop();
    /// What holds it up; empty: nothing.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }
    /// The release whose torrent was added last, since the daemon's start.
    [[nodiscard]] const std::optional<channel::SignedRelease>& released() const { return released_; }

    /// @param lacks_space  the last attempt has found no way to make the release fit
    [[nodiscard]] Activity activity(bool lacks_space) const;
    [[nodiscard]] bool is_idle() const { return std::holds_alternative<Idle>(state_); }
    /// Returns the bytes that the download lacks, or 0 if it ends within two seconds or has no rate yet.
    [[nodiscard]] std::uint64_t lasting_bytes() const;
    /// Whether its torrent has a local error, and had one in the attempt before too.
    [[nodiscard]] bool keeps_failing() const;
    /// Does it wait for a manifest?
    [[nodiscard]] bool asks() const { return std::holds_alternative<Asking>(state_); }
    /// Does it wait for the manifest of this release?
    [[nodiscard]] bool asks_for(const channel::ReleaseName& name) const;
    /// Nobody had the manifest, and it is time to look again.
    [[nodiscard]] bool asks_again(std::int64_t now) const;
    void package_failed(const std::string& why);
    /// @param content  what to start from in place of the current release; empty: that
    void take_package(std::string_view bytes, const channel::Root& root, std::string_view source,
                      const std::string& content);
    /// Without a manifest.
    /// @param peers  "HOST:PORT" of who may have it
    void take_release(const channel::SignedRelease& release, const channel::Root& root,
                      const std::vector<std::string>& peers);

    /// How far is its torrent? Cheap.
    /// @return false once for each attempt that has found the disk too full
    bool look();
    /// After look() has returned false: the bytes that must be freed.
    [[nodiscard]] std::uint64_t missing_space() const;
    /// Makes the next attempt after a failure in a second, or when the deleted releases are gone.
    void retry_soon();
    /// Whether its torrent downloads without an error.
    [[nodiscard]] bool downloads() const;
    /// The release whose download has written to a disk that is now full; null: none.
    [[nodiscard]] const LocalRelease* fills_disk() const;
    /// @return true where the release is here with that
    bool written_out(const std::exception_ptr& failure);

  private:
    struct Idle {};
    struct Asking {
        channel::ReleaseName name;
        std::int64_t again_at = 0;  ///< by Engine::steady_now(); 0: an answer is on its way
    };
    struct Fetching {
        channel::ReleaseName name;
        TorrentNumber torrent = 0;
        std::int64_t again_at = 0;     ///< where the torrent has stopped
        std::int64_t failed_at = 0;    ///< the same
        std::uint64_t left = 0;        ///< bytes, when it was last looked at
        std::int64_t explain_at = 0;   ///< when to say why nothing arrives, if `left` stays as it is
        std::uint64_t downloaded = 0;  ///< bytes, when it was last looked at
        std::int64_t fed_at = 0;       ///< when it last received data or did not wait for any
        bool stalled = false;
        bool downloads = false;
        bool far_from_done = false;
        std::uint64_t rate = 0;  ///< bytes a second
        bool unserved = false;
        int failures = 0;
    };
    struct WritingOut {
        channel::ReleaseName name;
    };

    void fetch_package(channel::Package package, const std::string& content);
    void fetch(const LocalRelease& release, AddRequest request);
    /// Puts into trouble() why nothing has arrived for a while.
    void watch_progress(Fetching& fetching, const TorrentView& torrent, std::int64_t now);
    void fetched(const channel::ReleaseName& name, TorrentNumber torrent);

    std::string channel_;
    const Follower& follower_;
    FollowerCalls& calls_;
    FollowRecord& record_;
    KeptReleases& kept_;
    std::function<void()> save_;
    std::variant<Idle, Asking, Fetching, WritingOut> state_;
    std::int64_t begun_at_ = 0;
    std::string trouble_;
    std::optional<channel::SignedRelease> released_;
    std::optional<channel::Package> for_repair_;  ///< from reopen() until the release has a torrent again
    channel::ReleaseName asked_;                  ///< last
    int in_vain_ = 0;  ///< times, one after the other, that its manifest was asked for
};

}  // namespace shoal::daemon
