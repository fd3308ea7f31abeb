#include "manifest/source_links.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "manifest/path_rules.hpp"
#include "manifest/tree.hpp"

namespace shoal::manifest {

namespace fs = std::filesystem;

bool is_hugging_face_blob(const fs::path& root, const fs::path& link) {
    std::error_code error;
    const fs::path target = fs::canonical(link.parent_path(), error) / fs::read_symlink(link, error);
    const fs::path blobs = target.lexically_normal().parent_path();
    if (blobs.filename() != "blobs" || !fs::is_regular_file(link, error)) return false;
    const std::string snapshots = (blobs.parent_path() / "snapshots" / "").string();
    return (fs::canonical(root, error) / "").string().starts_with(snapshots);
}

void separate_links(Walk& walk, const fs::path& root) {
    std::map<std::string, std::string> targets;
    for (const TreeEntry& entry : walk.tree_entries)
        if (!entry.link.empty()) targets[entry.path] = link_target(entry.path, entry.link);
    if (targets.empty()) return;

    std::vector<FileEntry> files(walk.files.size());
    for (std::size_t i = 0; i < files.size(); ++i) files[i].path = walk.files[i].path;
    PathSet listed = directories_of(files, {});
    for (const FileEntry& file : files) listed.insert(file.path);
    const auto reaches_listed_path = [&](std::string path) {
        constexpr int kMaxLinks = 40;  // as many as Linux follows
        for (int links = 0; links < kMaxLinks && targets.contains(path); ++links) path = targets[path];
        return listed.contains(path);
    };
    const PathSet directories = directories_of(files, walk.tree_entries);
    const auto is_sent = [&](const std::string& path) {
        if (path == "." || directories.contains(path)) return true;
        for (fs::path prefix = path; !prefix.empty(); prefix = prefix.parent_path())
            if (targets.contains(prefix.string())) return true;
        return false;
    };

    LeftOut dangling("symbolic link", "sent without its target, which is left out");
    std::vector<TreeEntry> remaining;
    for (const TreeEntry& entry : walk.tree_entries) {
        const std::string target = entry.link.empty() ? "" : targets[entry.path];
        if (reaches_listed_path(target)) {
            WalkedFile& file = walk.files.emplace_back();
            file.path = entry.path;
            file.on_disk = (root / entry.path).string();
            file.symlink = target;
            if (link_text(entry.path, target) == entry.link) continue;
        } else if (std::error_code error;
                   !target.empty() && !is_sent(target) && fs::exists(root / target, error)) {
            dangling.add(entry.path);
        }
        remaining.push_back(entry);
    }
    walk.tree_entries = std::move(remaining);
    std::sort(walk.files.begin(), walk.files.end(),
              [](const WalkedFile& a, const WalkedFile& b) { return path_less(a.path, b.path); });
    dangling.report(walk.warnings);
}

}  // namespace shoal::manifest
