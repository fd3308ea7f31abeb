#pragma once

#include <cstdint>
#include <filesystem>

#include "manifest/manifest.hpp"

/// The staging directories that pushes of other versions left in `directory`. Their manifest has the same
/// name as `current`, and neither a tracker nor a web seed. A daemon's staging directory holds no manifest.
namespace shoal::client {

/// Removes those that no process is using. Throws Error (kFileSystem).
/// @param current_bytes  unless it is empty, `current` first takes over the data of one that has its size
void remove_abandoned_staging(const std::filesystem::path& directory, const manifest::Manifest& current,
                              std::string_view current_bytes);

/// Returns the bytes that they occupy.
std::uint64_t abandoned_staging_bytes(const std::filesystem::path& directory,
                                      const manifest::Manifest& current);

}  // namespace shoal::client
