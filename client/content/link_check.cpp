#include "client/content/link_check.hpp"

#include <string>
#include <system_error>
#include <unordered_set>

#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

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
    for (const manifest::FileEntry& file : facts.files) {
        if (file.pad) continue;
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
