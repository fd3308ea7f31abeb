#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::daemon {

/// What `current` in a channel's folder is.
enum class Placement {
    kLink,      ///< a symbolic link to the current release
    kExchange,  ///< a folder with its files, exchanged for that of the next one in one step
    kCopy       ///< as kLink, but releases share no hard links
};

/// What `channel-follow` asks for. For a channel that is already followed, whatever is empty or absent stays
/// as it is.
struct FollowRequest {
    std::string channel;                             ///< the content of a `.channel` file, not yet judged
    std::string name;                                ///< of a followed channel, if `channel` is empty
    std::string folder;                              ///< absolute
    std::optional<std::vector<std::string>> labels;  ///< by which a rollout may choose this machine
    /// Of the file in the state folder that names the programs to run (see FollowHooks). That the caller
    /// could write there shows that it may have the daemon run something.
    std::string hooks_mark;
    std::optional<Placement> placement;
    std::optional<std::vector<std::string>> files{};  ///< globs; empty: as the assignment says, or else all
    std::optional<std::int64_t> pin{};                ///< the number of the release to stay with; 0: none
    std::string pin_digest{};  ///< of that release, in hex; empty: it must be on this host
};

/// What a host says of a channel that it follows.
enum class FollowState {
    kWaiting,   ///< nothing was published, as far as it knows
    kFetching,  ///< the release is on its way
    kFetched,   ///< it is here, and not the current one yet: it is being checked, or its wave has not come
    kSwitched,  ///< it is the current one, and who uses it is being told
    kHealthy,   ///< the same, and that went well
    kFailed,    ///< it was rejected here, it does not fit on the disk, or its health program fails
};

constexpr std::string_view name_of(FollowState state) {
    constexpr std::string_view kNames[] = {"waiting", "fetching", "fetched", "switched", "healthy", "failed"};
    return kNames[static_cast<std::size_t>(state)];
}

struct FollowView {
    std::string channel;
    std::string folder;
    Placement placement = Placement::kLink;
    std::vector<std::string> labels;
    FollowState state = FollowState::kWaiting;
    std::string why;                   ///< of a failure, or of what holds it up; may be empty
    std::int64_t current = 0;          ///< number of the release that is the current one here; 0: none
    std::int64_t newest = 0;           ///< of the one that the head names; 0: none was heard of
    std::int64_t due = 0;              ///< of the one that the head assigns to this host; 0: none
    std::int64_t sequence = 0;         ///< of that head
    bool stale = false;                ///< the head has expired: nobody has vouched for it since
    double progress = 0;               ///< 0 to 1, while it is fetched
    std::vector<std::int64_t> kept;    ///< releases that are here, by number
    std::string tracker_trouble;       ///< why no tracker is heard, or none leads to the newest root
    std::int64_t refused = 0;          ///< heads that were not believed, since the daemon's start
    std::uint64_t rate = 0;            ///< bytes a second, while it is fetched
    std::string check;                 ///< the command; empty: none
    std::string on_switch;             ///< the same
    std::int64_t hook_timeout = 0;     ///< seconds
    std::string health{};              ///< the command; empty: none
    std::int64_t health_interval = 0;  ///< seconds
    std::optional<std::int64_t> checked_ago{};  ///< seconds since the start of the last run that passed
    bool unhealthy = false;            ///< kFailed only because that command fails: the release is in place
    bool rejected = false;             ///< a hook has rejected the release `due`, for the reason `why`
    std::string digest{};              ///< of `newest`, in hex
    std::string head_refusal{};        ///< why a later head is not accepted; empty: there is none
    std::int64_t head_expires = 0;     ///< Unix seconds; 0: there is no head
    std::int64_t head_lifetime = 0;    ///< seconds
    std::int64_t root_expires = 0;     ///< Unix seconds
    std::string root_digest{};         ///< in hex, without the signatures
    std::vector<std::string> files{};  ///< globs for the part that it takes; empty: all
    bool pinned = false;               ///< to the release `newest`, whatever the head names
    bool assigned = false;             ///< it follows because of the host's labels
};

enum class ReleaseDeletion { kNone, kOld, kAll };

struct UnfollowedRelease {
    std::string channel;
    std::string path;
    std::string kept{};  ///< why it is not to be deleted; empty: nothing needs it
};

/// This host as the trackers know it.
struct HostView {
    std::string id;
    std::string report_failure;  ///< empty: a tracker has accepted its last report
    std::vector<std::string> labels{};
};

/// The channels that this machine follows, as the control protocol sees them. Called from one thread. What
/// cannot be done is an Error whose text the user reads.
class Channels {
  public:
    virtual ~Channels() = default;

    /// Follows a channel, or changes the options of a followed one and tries again what has failed.
    virtual void follow(const FollowRequest& request) = 0;
    /// Its releases stay where they are, and are served no more.
    virtual void unfollow(std::string_view channel) = 0;
    [[nodiscard]] virtual std::vector<FollowView> followed() const = 0;  ///< by name
    [[nodiscard]] virtual HostView host() const = 0;
    /// Replaces the labels by which channels are assigned to this host.
    virtual void set_labels(std::vector<std::string> labels) = 0;
    /// Reads the fleet file again, and sends a report on which the next result of host() depends.
    virtual void report_now() = 0;
    /// Returns the releases that unfollowed channels have left, including those that it deletes.
    /// @param channel  empty: all of them
    virtual std::vector<UnfollowedRelease> clean(std::string_view channel, ReleaseDeletion deletion) = 0;

    /// What a publisher on this machine has signed, as mutable items of BEP 44: it goes to the DHT and to
    /// peers.
    virtual void say(std::string_view channel, std::vector<std::string> items) = 0;
    /// A channel that is followed here, as a file from another machine.
    /// @param bytes    channel::Bundle
    /// @param content  absolute; the release's content, or some of it, to start from; empty: none
    /// @return why its head is not believed; empty: it is
    virtual std::string take_bundle(const std::string& bytes, const std::string& content) = 0;
};

}  // namespace shoal::daemon
