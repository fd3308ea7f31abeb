#pragma once

#include <memory>
#include <optional>
#include <string>

#include "client/channels/publish/publish.hpp"
#include "client/channels/publish/release_rule.hpp"
#include "client/channels/publish/upkeep_schedule.hpp"
#include "client/channels/publish/watch_warnings.hpp"
#include "client/channels/tracker_api/watcher_heartbeat.hpp"

namespace shoal::client {

/// Keeps a watcher's channel usable between releases: it follows new roots, registers the channel again, and
/// renews and resends the head. The constructor's arguments must outlive it.
class ChannelUpkeep {
  public:
    /// Throws Error as Publisher does.
    ChannelUpkeep(const PublisherOptions& channel, WatchWarnings& warnings);

    /// The reference is valid until the next maintain().
    [[nodiscard]] const Publisher& publisher() const { return *publisher_; }
    /// Throws Error if the token cannot be read.
    void start_heartbeat(const std::string& directory);
    /// Only after start_heartbeat().
    WatcherHeartbeat& heartbeat() { return *heartbeat_; }

    /// Does the checks that are due, and informs `rule` when publishing should be tried again.
    /// @param seeder       passes a renewed head to peers and to the DHT
    /// @param has_problem  see UpkeepSchedule::root_due()
    void maintain(ReleaseRule& rule, Seeder& seeder, bool has_problem);
    /// Why the last check of the head failed, or an empty string.
    [[nodiscard]] const std::string& problem() const { return head_problem_; }

    /// Records a release that this process has announced.
    void released(const Seed& seed);
    [[nodiscard]] bool has_released() const { return !last_hash_.empty(); }
    /// Empty until released() or last_release() has supplied it.
    [[nodiscard]] const std::string& last_manifest() const { return last_manifest_; }
    /// Returns null if the channel is empty or no tracker supplies its manifest. Throws Error.
    const manifest::Manifest* last_release();

  private:
    /// These two return whether they changed anything.
    bool register_again();
    bool follow_root();
    void keep_head(ReleaseRule& rule, Seeder& seeder);

    const PublisherOptions& channel_;
    WatchWarnings& warnings_;
    std::unique_ptr<Publisher> publisher_;
    std::string directory_;  ///< that is watched
    std::unique_ptr<WatcherHeartbeat> heartbeat_;
    UpkeepSchedule schedule_;
    std::string head_problem_;
    std::string last_hash_;  ///< empty until this process has published
    std::string last_manifest_;
    std::optional<manifest::Manifest> last_release_;  ///< parsed on demand
};

}  // namespace shoal::client
