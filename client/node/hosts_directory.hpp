#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

/// containerd's `config_path`, which has a directory for each registry, and `_default` for all others.
/// containerd reads it for each pull, so a change needs no restart.
namespace shoal::node {

struct LocalMirror {
    std::string url;
    std::set<std::string> upstreams{};  ///< the names of the registries whose address the operator has given
    std::string authorities{};          ///< what it trusts, as PEM; empty if only the system's authorities
};

/// Adds the mirror for all registries, and writes only the files that change. It leaves out a registry whose
/// file it cannot extend, or which the mirror would reach in another way than containerd does, and returns a
/// note for each of those. Throws Error (kFileSystem).
/// @param later  the directories that follow this one in `config_path`
std::vector<std::string> add_mirror(const std::filesystem::path& directory,
                                    const std::vector<std::filesystem::path>& later,
                                    const LocalMirror& mirror);

/// Undoes add_mirror(), also that of another process. Throws Error (kFileSystem) after trying all files.
void remove_mirror(const std::filesystem::path& directory);

}  // namespace shoal::node
