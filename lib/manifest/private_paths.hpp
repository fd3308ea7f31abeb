#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <string_view>

#include "manifest/chmod_rules.hpp"
#include "manifest/content_walk.hpp"
#include "manifest/manifest.hpp"

/// What is private at the source stays private on the hosts. The manifest records that in its info
/// dictionary, so that a magnet link and a release's signature cover it. Other clients ignore it.
namespace shoal::manifest {

/// Its value is a dictionary with the lists "group" and "owner". It is absent if all users may read all.
inline constexpr std::string_view kPrivateKey = "shoal private";

constexpr std::string_view readers_name(Readers readers) {
    return readers == Readers::kOwner ? "owner" : readers == Readers::kGroup ? "group" : "all";
}

/// The permissions that a file or directory with these readers must not have.
constexpr mode_t denied_bits(Readers readers) {
    return readers == Readers::kOwner ? S_IRWXG | S_IRWXO : readers == Readers::kGroup ? S_IRWXO : 0;
}

/// @param path  below the root
Readers readers_of(const PrivatePaths& paths, std::string_view path);

/// Those who may read all of the content.
Readers readers_of_all(const PrivatePaths& paths);

/// The mode for a file with this manifest, before the umask applies. Its info-hash gives access to the swarm.
mode_t manifest_file_mode(const Manifest& manifest);

/// Applies `chmod` to the permissions of the walked files and their directories.
PrivatePaths find_private_paths(const std::filesystem::path& root, const Walk& walk, const ChmodRules& chmod);

}  // namespace shoal::manifest
