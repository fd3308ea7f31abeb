#include "client/push/source_tree.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <system_error>

#include "client/receive/directories.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client::push {

namespace fs = std::filesystem;

ReplacementRules replacement_rules(const PushOptions& options) {
    const manifest::WalkOptions walk = manifest::walk_options(options.create);
    Selection selection{walk.filter, walk.only.value_or(std::vector<std::string>()),
                        walk.symlinks != manifest::Symlinks::kSkip, walk.whole_tree};
    for (std::string& path : selection.only) path = (fs::path(path) / "").lexically_normal().parent_path();
    return {std::move(selection), options.extra, !options.chmod.empty()};
}

TreeListing read_attributes(const PushOptions& options, const manifest::Manifest& manifest,
                            const manifest::Walk& walk) {
    TreeListing listing = list_tree(manifest);
    for (auto& [path, entry] : listing) {
        const fs::path on_disk = path_below(options.create.content, path);
        struct stat status {};
        if ((entry.type == S_IFLNK ? ::lstat(on_disk.c_str(), &status) : ::stat(on_disk.c_str(), &status)) !=
            0)
            throw file_error(on_disk.string(), errno);
        const mode_t dropped = entry.type == S_IFREG && !options.create.executable ? 0111 : 0;
        entry.mode = options.chmod.apply(status.st_mode & kSentModeBits & ~dropped, entry.type == S_IFDIR);
        entry.modified_ns = nanoseconds_of(status.st_mtim);
    }
    for (const manifest::WalkedFile& file : walk.files) {
        const auto entry = listing.find(walk.single_file ? "" : file.path);
        if (file.symlink.empty() && (entry == listing.end() || entry->second.modified_ns != file.modified))
            manifest::check_unchanged(options.create, walk);
    }
    return listing;
}

std::vector<std::string> exclude_own_output(manifest::CreateOptions& create) {
    const std::string root = create.content / "";
    std::vector<std::string> excluded;
    for (const char* descriptor : {"/proc/self/fd/1", "/proc/self/fd/2"}) {
        std::error_code no_file;
        const std::string file = fs::canonical(descriptor, no_file);
        if (!file.starts_with(root) ||
            !manifest::walk_options(create).filter.takes_file(file.substr(root.size())))
            continue;
        std::string& pattern = create.exclude.emplace_back("/");
        for (const char c : file.substr(root.size())) {
            if (std::string_view("*?[\\").find(c) != std::string_view::npos) pattern += '\\';
            pattern += c;
        }
        excluded.push_back(file);
    }
    return excluded;
}

}  // namespace shoal::client::push
