#pragma once

#include <filesystem>

#include "client/channels/publish/publish.hpp"
#include "client/channels/publish/settled_files.hpp"

namespace shoal::client {

/// Publishes a directory whenever its settled files differ from the last release, and renews the head, until
/// a stop is requested. Failures are warnings and are retried. Throws Error only for wrong options or keys.
/// @param path  as the user named it; its symbolic links are resolved for each scan
void watch_directory(const std::filesystem::path& path, const PublisherOptions& channel,
                     const PublishOptions& options, const SettleOptions& settle, Job& job);

}  // namespace shoal::client
