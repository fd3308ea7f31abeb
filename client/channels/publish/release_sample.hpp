#pragma once

#include <filesystem>

#include "channel/release.hpp"
#include "hashing/content.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

// Chunk ids cost several times as much as piece hashes, and find nothing in retrained weights. The publisher
// therefore keeps a sample of its last release, which shows whether the next one needs them.

/// Stores a sample of large content. Throws Error if the file cannot be written.
void save_release_sample(const std::filesystem::path& file, const manifest::Manifest& manifest,
                         const std::filesystem::path& root);

/// Returns whether `changed` is large and known to share almost nothing with the release that the followers
/// have.
/// @param current  null if the channel has no release yet
bool is_all_new(const hashing::Content& changed, const channel::Release* current,
                const std::filesystem::path& file);

}  // namespace shoal::client
