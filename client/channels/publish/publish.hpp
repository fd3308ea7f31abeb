#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/channels/publish/fleet_wait.hpp"
#include "client/channels/publish/named_release.hpp"
#include "client/channels/publish/publisher.hpp"
#include "client/channels/publish/release_content.hpp"
#include "client/channels/publish/release_diff.hpp"
#include "client/output/seeding_report.hpp"
#include "client/send/prepare.hpp"

namespace shoal::client {

struct PublishOptions {
    manifest::CreateOptions create;  ///< the content, as a canonical path, and which of its files to take
    std::vector<std::filesystem::path> secrets;  ///< files that must not be in the content
    std::string note;
    std::optional<std::size_t> max_delete;  ///< a release that removes more files is refused
    bool staged = false;                    ///< followers fetch it, and wait for a rollout
    bool no_daemon =
        false;  ///< serves it from this process although this machine has a daemon, as `seed_for` does
    SeedingOptions seeding;  ///< for serving it from this process; without `seed_for`, until the wait ends
    bool wait = false;       ///< for the hosts, also with `seed_for` or if the channel has none yet
    bool no_wait = false;    ///< overrides `wait`
    bool watch = false;      ///< see watch_directory(), which never waits
    WaitLimits limits;
    /// If it is set, it gets the changes to the current release, and nothing is published.
    std::function<void(const std::vector<FileChange>&)> dry_run;
    std::optional<std::vector<channel::HostRule>> hosts;  ///< the new assignment; none: it stays
    std::function<void()> assign;  ///< carries that out, once the release is known to have its files
};

/// Makes content the channel's next release, unless it is the current one already, and has it served. Sets
/// the job's facts. Throws Error, also as FleetWait does.
/// @param copy  holds the content, which is downloaded first; null for a local source
void publish(const Publisher& publisher, const PublishOptions& options, Job& job,
             std::shared_ptr<LocalCopy> copy = nullptr);

/// The same for a release that hosts already have, as that of another channel. It needs no content.
void promote(const Publisher& publisher, PublishOptions options, const NamedRelease& release, Job& job);

// The steps of publish(), which watch_directory() repeats. Each throws Error.

/// The options with which a release of this channel is created.
manifest::CreateOptions release_options(const Publisher& publisher, const PublishOptions& options);

struct Announced {
    std::optional<SaidHead> said;  ///< none: the key signs no heads
    bool by_daemon = false;        ///< the local daemon serves it
    bool has_hosts = false;        ///< the trackers list a host that follows the channel
    std::size_t pinned = 0;        ///< further hosts
    ChangeStep step{};
};

/// Gives watched content to the local daemon if there is one, signs and sends the release, and reports it.
/// @param last_manifest  of the previous release, in case no tracker supplies it; may be empty
Announced announce_release(const Publisher& publisher, const PublishOptions& options, ReleaseContent& content,
                           Job& job, const std::string& last_manifest = {});

/// Renews the current head if it is past half its lifetime, whichever release it names, and sends the
/// trackers a release that they have lost. Returns the head; none: the channel is empty.
/// @param manifest  of the release that was published last from this process; may be empty
std::optional<CurrentHead> renew_head(const Publisher& publisher, const std::string& manifest);

}  // namespace shoal::client
