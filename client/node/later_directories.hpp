#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

/// containerd's `config_path` may list several directories. It prefers the `_default` of an earlier one to a
/// registry's own entry in a later one, so a new `_default` needs a link beside it for each such entry.
namespace shoal::node {

/// The directories of registries, by their names.
using RegistryLinks = std::map<std::string, std::filesystem::path>;

/// The entries that a new `_default` in `directory` would hide. Throws Error (kUsage) if links cannot keep
/// containerd's behaviour, so that there must be no new `_default`.
RegistryLinks hidden_registries(const std::filesystem::path& directory,
                                const std::vector<std::filesystem::path>& later);

/// Creates these links, and removes all others that it has created, also in another process.
void set_registry_links(const std::filesystem::path& directory, const RegistryLinks& links);

/// Whether set_registry_links() has created this entry of a hosts directory.
bool is_registry_link(const std::filesystem::path& entry);

}  // namespace shoal::node
