#pragma once

#include <optional>
#include <string>
#include <vector>

/// Adds the mirror to the text of one of containerd's hosts.toml files, and removes it, without I/O.
///
/// Everything that shoal adds stands between two comment lines, the first of which also says whether shoal
/// created the file or its directory. Removal therefore needs no backup, and keeps later edits of others.
namespace shoal::node {

/// The directory for the registries that have none of their own.
inline constexpr const char* kAllRegistries = "_default";

/// A registry's directory below containerd's `config_path`.
struct HostsEntry {
    bool has_directory = false;
    std::optional<std::string> text;  ///< of hosts.toml

    bool operator==(const HostsEntry&) const = default;
};

/// The entry as it would be without shoal.
HostsEntry without_mirror(HostsEntry entry);

/// Makes the mirror the first host. Throws Error (kUsage) if the text is not TOML or cannot take another
/// host.
/// @param original  a result of without_mirror()
/// @param files     the sorted names in the directory; containerd finds certificates among them only while
///                  there is no hosts.toml, so a new one must name them
HostsEntry with_mirror(const HostsEntry& original, const std::string& url,
                       const std::vector<std::string>& files);

/// How containerd reaches a registry, where that differs from a plain request to https://REGISTRY.
struct RegistryAccess {
    std::string other_host{};                ///< the URL of the first host or server that is not the registry
    std::string special_key{};               ///< a key that the mirror has no equivalent of, such as `client`
    std::vector<std::string> authorities{};  ///< the paths in `ca`
};

/// Reads a hosts.toml, and disregards the host `mirror_url`. Throws Error (kUsage).
RegistryAccess registry_access(const std::string& text, const std::string& registry,
                               const std::string& mirror_url);

/// "HOST:PORT" for containerd's directory "HOST_PORT_", and otherwise the name itself.
std::string registry_of_directory(const std::string& name);

}  // namespace shoal::node
