#pragma once

#include <filesystem>

#include "channel/minisign.hpp"

namespace shoal::client {

/// Refuses core files first: from then on only root may read the memory of this process.
channel::SecretKey load_secret_key(const std::filesystem::path& path);
channel::PublicKey load_public_key(const std::filesystem::path& path);

/// Writes a new pair of keys. Neither file takes the place of another one: a lost key cannot be made again.
/// Throws Error (kFileSystem).
channel::PublicKey create_key(const std::filesystem::path& secret, const std::filesystem::path& open);

}  // namespace shoal::client
