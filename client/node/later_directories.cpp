#include "client/node/later_directories.hpp"

#include <set>
#include <system_error>

#include "client/node/hosts_file.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

/// Each link leads through a second one in this directory, which distinguishes it from the links of others.
/// This is a stored format (docs/dev/stored-formats.md).
constexpr const char* kLinkDirectory = ".shoal-links-1";

/// Is empty for anything but a link.
fs::path target_of_link(const fs::path& path) {
    std::error_code no_link;
    return fs::read_symlink(path, no_link);
}

void remove_other_links(const fs::path& directory, const RegistryLinks& kept) {
    for (const std::string& name : list_if_directory(directory))
        if (is_registry_link(directory / name) && name != kLinkDirectory && !kept.contains(name))
            fs::remove(directory / name);
    for (const std::string& name : list_if_directory(directory / kLinkDirectory))
        if (!kept.contains(name)) fs::remove(directory / kLinkDirectory / name);
    if (kept.empty() && fs::exists(directory / kLinkDirectory)) fs::remove(directory / kLinkDirectory);
}

}  // namespace

bool is_registry_link(const fs::path& entry) {
    return entry.filename() == kLinkDirectory || target_of_link(entry) == kLinkDirectory / entry.filename();
}

RegistryLinks hidden_registries(const fs::path& directory, const std::vector<fs::path>& later) {
    std::set<std::string> found;
    for (const std::string& name : list_if_directory(directory))
        if (!is_registry_link(directory / name)) found.insert(registry_of_directory(name));
    RegistryLinks links;
    for (const fs::path& other : later) {
        if (!fs::is_directory(other))
            throw Error(ExitCode::kUsage, other.string(),
                        "config_path lists this directory, but the agent cannot see it",
                        "add it to the chart's containerd.otherHostsDirs");
        for (const std::string& name : list_if_directory(other)) {
            if (name == kAllRegistries)
                throw Error(ExitCode::kUsage, other.string(), "this directory has a _default too");
            if (!fs::is_regular_file(other / name) && !found.contains(registry_of_directory(name)))
                links.emplace(name, other / name);
        }
        for (const auto& link : links) found.insert(registry_of_directory(link.first));
    }
    return links;
}

void set_registry_links(const fs::path& directory, const RegistryLinks& links) {
    remove_other_links(directory, links);
    for (const auto& [name, target] : links) {
        const fs::path inner = fs::path(kLinkDirectory) / name;
        if (target_of_link(directory / inner) != target) {
            make_directories(directory / kLinkDirectory);
            fs::remove(directory / inner);
            fs::create_symlink(target, directory / inner);
        }
        if (!is_registry_link(directory / name)) fs::create_symlink(inner, directory / name);
    }
}

}  // namespace shoal::node
