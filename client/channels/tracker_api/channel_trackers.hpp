#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "channel/change.hpp"
#include "channel/expiry.hpp"
#include "channel/publication.hpp"
#include "channel/rollout_record.hpp"
#include "channel/used_numbers.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"

namespace shoal::client {

/// The time between two heartbeats of a watcher whose state does not change.
inline constexpr std::chrono::seconds kWatcherInterval{15};

/// Returns what is due for renewal according to a channel's status, as a tracker sends it.
std::optional<channel::ExpiryNotice> expiry_of(const nlohmann::json& status, std::int64_t now);

/// Returns the release's info-hash in hex, as trackers and daemons list it.
std::string announced_hash(const channel::Release& release);

/// All trackers of one channel, for who publishes. A head is said to each of them. One that cannot be reached
/// is told of and left out: followers hear of the head from the others, and it takes the next one again.
/// Throws Error as ChannelTracker, and kNoPeer where none can be reached.
class ChannelTrackers {
  public:
    /// What the trackers know also where a new root has taken the current release away.
    struct History {
        std::int64_t sequence = 0;                   ///< the highest that was seen
        std::optional<channel::ReleaseName> last;    ///< the one that was named last
        std::vector<channel::ReleaseName> releases;  ///< that they keep, by number
        channel::UsedNumbers used{};
        bool awaits_reports = false;  ///< a tracker has just started, and followers may know later heads
        std::optional<channel::Change> change{};  ///< the latest one whose signature is valid
        std::set<std::string> torrents{};         ///< the announced hashes of `releases`
    };

    /// @param warn  gets a line for people
    ChannelTrackers(const channel::Root& root, const FleetAccess& fleet, const std::string& token,
                    std::function<void(const std::string&)> warn);

    /// See FleetAccess::channel_trackers().
    [[nodiscard]] const std::vector<std::string>& announce_urls() const { return announce_urls_; }

    /// The same, for who asks again and again.
    [[nodiscard]] ChannelTrackers without_warnings() const {
        ChannelTrackers quiet = *this;
        quiet.warn_ = [](const std::string&) {};
        return quiet;
    }

    /// The publication with the highest sequence; none: the channel is empty.
    [[nodiscard]] std::optional<channel::Publication> current() const;
    [[nodiscard]] History history() const;
    /// The `.channel` files before the root that is known, the oldest first, as far back as a tracker has
    /// them. Nobody has verified them.
    [[nodiscard]] std::vector<std::string> earlier_roots() const;
    /// What ChannelTracker::ask() gives, from the first one that answers.
    [[nodiscard]] std::string ask(const std::string& what) const;

    /// One that they keep. Throws Error where none has it any more (kFailed), or sends another one
    /// (kRefused).
    [[nodiscard]] channel::Package package(const channel::ReleaseName& name) const;

    /// Whether every tracker says that no host has all of the release. False where one cannot tell.
    [[nodiscard]] bool has_no_seed(const channel::Release& release) const;

    /// Removes a host, given by name or id, at all trackers, and returns its JSON. Throws Error (kUsage) if
    /// none lists it.
    [[nodiscard]] std::string forget(const std::string& host) const;

    /// Returns the status of every channel of these trackers, by name, each from the first that has it.
    [[nodiscard]] nlohmann::json all_channels() const;
    /// Removes the channel and returns the number of trackers that had it. It removes nothing while a tracker
    /// is unreachable, or knows of a watcher, which would register the channel again.
    [[nodiscard]] std::size_t remove() const;

    /// Sends a heartbeat of `publish --watch`. It waits two seconds at most for each tracker, and a failure
    /// is only a warning.
    /// @param problem  empty: none
    /// @return whether a tracker has accepted it. Throws OtherWatcher.
    bool report_watcher(const std::string& directory, std::string_view problem, bool stopped) const;

    /// @param change  see ChannelTracker
    void publish(const channel::Publication& publication, std::string_view change) const;
    /// See ChannelTracker. A tracker that cannot be reached is left to the publication.
    void require_size_accepted(std::uint64_t bytes) const;
    /// A release that waits for a head.
    void offer(const channel::SignedRelease& release, std::string_view manifest) const;
    /// A head of a release that the trackers keep. One that lacks it gets it from another.
    void point(const channel::SignedHead& head, std::string_view change) const;
    void record(std::string_view change) const;
    /// Completes the record of a job's rollout, and returns it; none: the trackers have none.
    [[nodiscard]] std::optional<channel::RolloutRecord> conclude(const channel::RolloutJob& job) const;

  private:
    /// Calls `ask` for each; what only concerns one tracker's being away is a warning. So is a tracker of the
    /// fleet that the root does not name, and that lacks the channel.
    void each(const std::function<void(const ChannelTracker&)>& ask) const;

    const channel::Root& root_;
    std::vector<std::string> announce_urls_;
    std::vector<ChannelTracker> trackers_;
    std::function<void(const std::string&)> warn_;
    /// The publication that was read or sent last, so that its manifest is not downloaded again. Copies of
    /// this object share it, and only one thread may call current() and publish().
    std::shared_ptr<std::optional<channel::Publication>> last_ =
        std::make_shared<std::optional<channel::Publication>>();
};

}  // namespace shoal::client
