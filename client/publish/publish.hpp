#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/publish/publisher.hpp"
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

}  // namespace shoal::client
