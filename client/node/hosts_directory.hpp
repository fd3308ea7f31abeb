#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/remote/mirror_calls.hpp"

/// containerd's `config_path`, which has a directory for each registry, and `_default` for all others.
/// containerd reads it for each pull, so a change needs no restart.
namespace shoal::node {

/// Adds the mirror for all registries, and writes only the files that change. It leaves out a registry whose
/// file it cannot extend, or whose `server` the mirror would not contact, and returns a note for each of
/// those. Throws Error (kFileSystem).
std::vector<std::string> add_mirror(const std::filesystem::path& directory,
                                    const remote::MirrorState& mirror);

/// Undoes add_mirror(), also that of another process. Throws Error (kFileSystem) after trying all files.
void remove_mirror(const std::filesystem::path& directory);

}  // namespace shoal::node
