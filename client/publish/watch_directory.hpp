#pragma once

#include <chrono>

#include "client/publish/publish.hpp"

namespace shoal::client {

/// Publishes a directory whenever its settled files differ from the last release, and renews the head, until
/// a stop is requested. Failures are warnings and are retried. Throws Error only for wrong options or keys.
void watch_directory(const PublisherOptions& channel, const PublishOptions& options,
                     std::chrono::milliseconds settle, Job& job);

}  // namespace shoal::client
