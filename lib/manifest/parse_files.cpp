#include "manifest/parse_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <string>
#include <unordered_map>
#include <utility>

#include "common/text/printable.hpp"
#include "manifest/decode.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/tree.hpp"

namespace shoal::manifest {
namespace {

void check_path_length(std::string_view path, std::string_view source_name) {
    constexpr std::size_t kMaxPathBytes = 4095;  // Linux's PATH_MAX, less the final NUL
    if (path.size() > kMaxPathBytes)
        throw bad_torrent(source_name, fmt::format("a path is longer than {} bytes", kMaxPathBytes));
}

/// "path", "symlink path": a list of elements, each fit for a file system.
std::string join_elements(const lt::bdecode_node& list, std::string_view source_name) {
    std::string path;
    for (int i = 0; i < list.list_size(); ++i) {
        const lt::bdecode_node element = list.list_at(i);
        if (element.type() != lt::bdecode_node::string_t) {
            throw bad_torrent(source_name, "an element of a path is not a string");
        }
        check_element(text_of(element), source_name);
        if (i > 0) path += '/';
        path += text_of(element);
        check_path_length(path, source_name);
    }
    return path;
}

std::uint64_t checked_size(std::optional<std::int64_t> length, std::string_view source_name) {
    if (!length) throw bad_torrent(source_name, "a file has no length");
    if (*length < 0) throw bad_torrent(source_name, "a file has a negative length");
    if (static_cast<std::uint64_t>(*length) > kMaxFileBytes) {
        throw bad_torrent(source_name, "a file is larger than 16 TiB");
    }
    return static_cast<std::uint64_t>(*length);
}

/// "attr", "length" and "symlink path", which v1 and v2 share.
FileEntry parse_entry(const StrictDict& dict, std::string_view source_name) {
    FileEntry file;
    const std::string_view attr = dict.string("attr").value_or("");
    file.pad = attr.contains('p');
    file.executable = attr.contains('x');
    if (attr.contains('l')) {
        const lt::bdecode_node target = dict.list("symlink path");
        if (!target || target.list_size() == 0) {
            throw bad_torrent(source_name, "a symbolic link has no target");
        }
        file.symlink = join_elements(target, source_name);
        return file;
    }
    file.size = checked_size(dict.integer("length"), source_name);
    return file;
}

/// No deeper than decode() reads.
void walk_tree(const lt::bdecode_node& tree, const std::string& folder, ParsedFiles& out,
               std::string_view source_name) {
    for (int i = 0; i < tree.dict_size(); ++i) {
        const auto [key, node] = tree.dict_at(i);
        const std::string_view name = view(key);
        if (node.type() != lt::bdecode_node::dict_t) {
            throw bad_torrent(source_name, "an entry of the file tree is not a dictionary");
        }
        check_element(name, source_name);
        std::string path = folder.empty() ? std::string(name) : folder + "/" + std::string(name);
        check_path_length(path, source_name);
        const lt::bdecode_node leaf = node.dict_find("");
        if (!leaf) {
            walk_tree(node, path, out, source_name);
            continue;
        }
        if (node.dict_size() != 1 || leaf.type() != lt::bdecode_node::dict_t) {
            throw bad_torrent(source_name,
                              fmt::format("'{}' is both a file and a directory", printable(path)));
        }
        const StrictDict dict(leaf, source_name);
        FileEntry file = parse_entry(dict, source_name);
        if (file.pad) throw bad_torrent(source_name, "the file tree contains a pad file");
        std::string_view root;
        if (file.size > 0) {
            root = dict.string("pieces root").value_or("");
            if (root.size() != 32) {
                throw bad_torrent(source_name, fmt::format("'{}' has no pieces root", printable(path)));
            }
            if (root.find_first_not_of('\0') == std::string_view::npos) {
                throw bad_torrent(source_name,
                                  fmt::format("the pieces root of '{}' is all zeros", printable(path)));
            }
        }
        file.path = std::move(path);
        out.files.push_back(std::move(file));
        out.roots.push_back(root);
    }
}

TreeEntry parse_tree_entry(const lt::bdecode_node& node, std::string_view source_name) {
    if (node.type() != lt::bdecode_node::dict_t)
        throw bad_torrent(source_name, "a tree entry is not a dictionary");
    const StrictDict dict(node, source_name);
    TreeEntry entry{std::string(dict.string("path").value_or("")),
                    std::string(dict.string("link").value_or(""))};
    if (entry.path.size() >= PATH_MAX || entry.link.size() >= PATH_MAX)
        throw bad_torrent(source_name, "a tree entry is longer than a file system allows");
    if (entry.link.contains('\0'))
        throw bad_torrent(source_name, "the target of a symbolic link contains a NUL");
    for (const std::string_view element : split_path(entry.path)) check_element(element, source_name);
    return entry;
}

}  // namespace

void check_element(std::string_view name, std::string_view source_name) {
    if (const auto problem = name_problem(name)) {
        throw bad_torrent(source_name, fmt::format("unsafe path: '{}' {}", printable(name), *problem));
    }
}

ParsedFiles parse_v1_files(const lt::bdecode_node& list, std::string_view source_name) {
    ParsedFiles out;
    out.files.reserve(static_cast<std::size_t>(list.list_size()));
    for (int i = 0; i < list.list_size(); ++i) {
        const lt::bdecode_node node = list.list_at(i);
        if (node.type() != lt::bdecode_node::dict_t)
            throw bad_torrent(source_name, "a file entry is not a dictionary");
        const StrictDict dict(node, source_name);
        FileEntry file = parse_entry(dict, source_name);
        // libtorrent takes the UTF-8 variant where there is one, so it is the one to check.
        lt::bdecode_node path = dict.list("path.utf-8");
        if (!path) path = dict.list("path");
        if (path && path.list_size() > 0) {
            file.path = join_elements(path, source_name);
        } else if (file.pad) {
            file.path = fmt::format(".pad/{}", file.size);
        } else {
            throw bad_torrent(source_name, "a file has no path");
        }
        // How BitComet marked padding before BEP 47; libtorrent honours it.
        if (file.path.contains("_____padding_file_")) file.pad = true;
        out.files.push_back(std::move(file));
    }
    return out;
}

ParsedFiles parse_v1_single(const lt::bdecode_node& info, std::string_view name,
                            std::string_view source_name) {
    FileEntry file = parse_entry(StrictDict(info, source_name), source_name);
    if (file.pad || !file.symlink.empty()) {
        throw bad_torrent(source_name, "its only file is padding or a symbolic link");
    }
    file.path = name;
    ParsedFiles out;
    out.files.push_back(std::move(file));
    return out;
}

ParsedFiles parse_file_tree(const lt::bdecode_node& tree, std::string_view source_name) {
    ParsedFiles out;
    walk_tree(tree, "", out, source_name);
    return out;
}

void check_paths_differ(const std::vector<FileEntry>& files, std::string_view source_name) {
    std::vector<std::string_view> paths;
    paths.reserve(files.size());
    for (const FileEntry& file : files) {
        if (!file.pad) paths.push_back(file.path);
    }
    if (!std::ranges::is_sorted(paths, path_less)) std::ranges::sort(paths, path_less);
    // In this order whatever lies below a path follows it at once.
    for (std::size_t i = 1; i < paths.size(); ++i) {
        const std::string_view before = paths[i - 1];
        if (paths[i] == before) {
            throw bad_torrent(source_name, fmt::format("two files have the path '{}'", printable(before)));
        }
        if (paths[i].starts_with(before) && paths[i][before.size()] == '/') {
            throw bad_torrent(source_name,
                              fmt::format("'{}' is both a file and a directory", printable(before)));
        }
    }
}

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
