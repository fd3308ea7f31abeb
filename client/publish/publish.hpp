#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "client/publish/publisher.hpp"
#include "client/publish/release_content.hpp"
#include "client/seeding/seeding.hpp"
#include "manifest/create.hpp"

namespace shoal::client {

struct PublishOptions {
    manifest::CreateOptions create;  ///< the content, as a canonical path, and which of its files to take
    std::vector<std::filesystem::path> secrets;  ///< files that must not be in the content
    std::string note;
    bool staged = false;  ///< followers fetch it, and wait for a rollout
    bool no_daemon =
        false;  ///< serves it from this process although this machine has a daemon, as `seed_for` does
    SeedingOptions
        seeding;  ///< for serving it from this process; without `seed_for`, until all followers have it
};

/// Makes content the channel's next release, unless it is the current one already, and has it served. Sets
/// the job's facts. Throws Error.
void publish(const Publisher& publisher, const PublishOptions& options, Job& job);

// The steps of publish(), which watch_directory() repeats. Each throws Error.

/// The options with which a release of this channel is created.
manifest::CreateOptions release_options(const Publisher& publisher, const PublishOptions& options);

/// Returns the manifest of the channel's last release if that has the same content in another layout, as
/// earlier versions created it, and otherwise the created one.
/// @param offline_too  also compare, by hashing everything, if no tracker can supply that release's manifest
std::string manifest_to_publish(const Publisher& publisher, const manifest::CreateOptions& create,
                                const manifest::CreatedManifest& created, const Job& job, bool offline_too);

struct Announced {
    std::optional<SaidHead> said;  ///< none: the key signs no heads
    bool by_daemon = false;        ///< the local daemon serves it
};

/// Gives watched content to the local daemon if there is one, signs and sends the release, and reports it.
Announced announce_release(const Publisher& publisher, const PublishOptions& options,
                           const std::string& manifest, ReleaseContent& content, Job& job);

/// Renews the current head if it is past half its lifetime, whichever release it names, and sends the
/// trackers a release that they missed. Returns the head; none: the channel is empty.
/// @param manifest  of the release that was published last from this process; may be empty
std::optional<CurrentHead> renew_head(const Publisher& publisher, const PublishOptions& options,
                                      const std::string& manifest);

}  // namespace shoal::client
