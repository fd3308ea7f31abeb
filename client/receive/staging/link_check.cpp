#include "client/receive/staging/link_check.hpp"

#include <string>
#include <system_error>
#include <unordered_map>
#include <unordered_set>

#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// One listing is much cheaper than an lstat for each file.
bool may_hold_links(const fs::path& directory) {
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error))
        if (entry->is_symlink(error) || error) return true;
    return static_cast<bool>(error);
}

}  // namespace

std::optional<fs::path> link_in_the_way(const fs::path& folder, const fs::path& inside,
                                        const manifest::Manifest& facts) {
    // Each directory is examined once, however many files are in it.
    std::unordered_set<std::string> seen;
    const auto first_link = [&](const fs::path& relative) -> std::optional<fs::path> {
        fs::path path = folder;
        for (const fs::path& element : relative) {
            path /= element;
            std::error_code ignored;
            if (seen.insert(path.string()).second && fs::is_symlink(path, ignored)) return path;
        }
        return std::nullopt;
    };
    const fs::path root = inside / facts.name;
    if (auto link = first_link(root)) return link;
    std::error_code error;
    if (facts.single_file || !fs::is_directory(folder / root, error)) return std::nullopt;
    std::unordered_map<std::string_view, bool> has_links;
    for (const manifest::FileEntry& file : facts.files) {
        if (file.pad) continue;
        const std::string_view parent = std::string_view(file.path).substr(0, file.path.rfind('/') + 1);
        const auto [directory, is_new] = has_links.try_emplace(parent);
        if (is_new)
            directory->second = may_hold_links(folder / root / parent);
        else if (!directory->second)
            continue;
        const fs::path path = root / file.path;
        // Of a link that the manifest names only the way to it matters: nothing is ever written to it.
        if (auto link = first_link(file.symlink.empty() ? path : path.parent_path())) return link;
    }
    for (const manifest::TreeEntry& entry : facts.tree_entries)
        if (auto link = first_link((root / entry.path).parent_path())) return link;
    return std::nullopt;
}

Error link_error(const fs::path& link) {
    return {ExitCode::kFileSystem, link.string(),
            "is a symbolic link, and content is not written through links",
            "remove it, or replace it with its target"};
}

}  // namespace shoal::client
