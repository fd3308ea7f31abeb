#include "manifest/private_paths.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace shoal::manifest {
namespace {

std::string_view directory_above(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    return path.substr(0, slash == std::string_view::npos ? 0 : slash);
}

Readers readers_by_mode(mode_t mode, bool is_directory) {
    const mode_t others = is_directory ? S_IROTH | S_IXOTH : S_IROTH;
    const mode_t group = others << 3;
    if ((mode & group) != group) return Readers::kOwner;
    return (mode & others) == others ? Readers::kAll : Readers::kGroup;
}

}  // namespace

Readers readers_of(const PrivatePaths& paths, std::string_view path) {
    Readers readers = Readers::kAll;
    for (bool at_root = paths.empty(); !at_root;) {
        if (const auto found = paths.find(path); found != paths.end())
            readers = std::min(readers, found->second);
        at_root = path.empty();
        path = directory_above(path);
    }
    return readers;
}

Readers readers_of_all(const PrivatePaths& paths) {
    Readers readers = Readers::kAll;
    for (const auto& entry : paths) readers = std::min(readers, entry.second);
    return readers;
}

mode_t manifest_file_mode(const Manifest& manifest) {
    return DEFFILEMODE & ~denied_bits(readers_of_all(manifest.private_paths));
}

PrivatePaths find_private_paths(const std::filesystem::path& root, const Walk& walk,
                                const ChmodRules& chmod) {
    PrivatePaths paths;
    const auto add = [&](std::string_view path, mode_t mode, bool is_directory) {
        const Readers readers = readers_by_mode(chmod.apply(mode, is_directory), is_directory);
        if (readers < readers_of(paths, path)) paths.emplace(path, readers);
    };
    if (!walk.single_file) {
        std::set<std::string_view> directories{""};
        const auto add_with_parents = [&](std::string_view directory) {
            while (directories.insert(directory).second) directory = directory_above(directory);
        };
        for (const WalkedFile& file : walk.files) add_with_parents(directory_above(file.path));
        for (const TreeEntry& entry : walk.tree_entries)
            add_with_parents(entry.link.empty() ? entry.path : directory_above(entry.path));
        for (const std::string_view directory : directories) {
            struct stat status {};
            const bool known = ::stat((root / directory).c_str(), &status) == 0;
            add(directory, known ? status.st_mode : 0, true);
        }
    }
    // Content from a pipe or a server has no mode.
    for (const WalkedFile& file : walk.files)
        if (file.symlink.empty())
            add(walk.single_file ? std::string_view() : file.path, file.mode != 0 ? file.mode : DEFFILEMODE,
                false);
    return paths;
}

}  // namespace shoal::manifest
