#include "manifest/parse_tree_entries.hpp"

#include <fmt/format.h>

#include <climits>
#include <string>
#include <unordered_map>

#include "common/text/printable.hpp"
#include "manifest/decode.hpp"
#include "manifest/parse_files.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/tree.hpp"

namespace shoal::manifest {
namespace {

TreeEntry parse_tree_entry(const lt::bdecode_node& node, std::string_view source_name) {
    if (node.type() != lt::bdecode_node::dict_t)
        throw bad_torrent(source_name, "a tree entry is not a dictionary");
    const StrictDict dict(node, source_name);
    TreeEntry entry{std::string(dict.string("path").value_or("")),
                    std::string(dict.string("link").value_or(""))};
    if (entry.path.size() >= PATH_MAX || entry.link.size() >= PATH_MAX)
        throw bad_torrent(source_name, "a tree entry is longer than a file system allows");
    if (entry.link.find('\0') != std::string::npos)
        throw bad_torrent(source_name, "the target of a symbolic link contains a NUL");
    for (const std::string_view element : split_path(entry.path)) check_element(element, source_name);
    return entry;
}

}  // namespace

std::vector<TreeEntry> parse_tree_entries(const lt::bdecode_node& list, const std::vector<FileEntry>& files,
                                          std::string_view source_name) {
    std::unordered_map<std::string_view, std::string_view> listed_links;
    for (const FileEntry& file : files)
        if (!file.symlink.empty()) listed_links.emplace(file.path, file.symlink);

    std::vector<TreeEntry> entries;
    std::vector<FileEntry> all = files;
    for (int i = 0; i < list.list_size(); ++i) {
        const TreeEntry& entry = entries.emplace_back(parse_tree_entry(list.list_at(i), source_name));
        // An entry may give the exact text of a listed link once. Any other repeated path is a conflict.
        const auto listed = listed_links.find(entry.path);
        if (listed != listed_links.end() && !entry.link.empty() &&
            link_target(entry.path, entry.link) == listed->second) {
            listed_links.erase(listed);
        } else {
            all.emplace_back().path = entry.path;
        }
    }
    check_paths_differ(all, source_name);

    const PathSet directories = directories_of(files, entries);
    const auto is_directory = [&](const std::string& path) { return directories.contains(path); };
    for (const TreeEntry& entry : entries) {
        if (!link_stays_inside(entry.path, entry.link, is_directory))
            throw bad_torrent(source_name, fmt::format("the symbolic link '{}' points outside the content",
                                                       printable(entry.path)));
    }
    return entries;
}

}  // namespace shoal::manifest
