#include "client/push/source/source_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <system_error>

#include "client/receive/update/directories.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client::push {

namespace fs = std::filesystem;

namespace {

/// A directory that is filled keeps its mode, so its entries must keep out those whom the source's root does.
void restrict_like_root(TreeListing& listing) {
    const mode_t root = listing.at("").mode;
    const mode_t denied = ((root & S_IXGRP) == 0 ? S_IRWXG : 0) | ((root & S_IXOTH) == 0 ? S_IRWXO : 0);
    for (auto& [path, entry] : listing)
        if (parent_of(path).empty()) entry.mode &= ~denied;
}

}  // namespace

ReplacementRules replacement_rules(const PushOptions& options) {
    const manifest::WalkOptions walk = manifest::walk_options(options.create);
    Selection selection{walk.filter, walk.only.value_or(std::vector<std::string>()),
                        walk.symlinks != manifest::Symlinks::kSkip, walk.whole_tree};
    for (std::string& path : selection.only) path = (fs::path(path) / "").lexically_normal().parent_path();
    return {std::move(selection),
            options.fill == Fill::kMirror ? ExtraFiles::kDelete : options.extra,
            !options.create.chmod.empty(),
            options.fill != Fill::kNo,
            options.fill == Fill::kNamedFiles,
            options.checksum,
            sha256_hex(options.create.content.string())};
}

TreeListing read_attributes(const PushOptions& options, const manifest::Manifest& manifest,
                            const manifest::Walk& walk) {
    TreeListing listing = list_tree(manifest);
    std::vector<const manifest::WalkedFile*> files(listing.size());
    ListingCursor cursor(listing);
    for (const manifest::WalkedFile& file : walk.files)
        files[cursor.find(walk.single_file ? std::string_view() : file.path)->number] = &file;
    for (auto& [path, entry] : listing) {
        if (entry.type == S_IFREG) {
            entry.mode = files[entry.number]->mode & (options.create.executable ? ~0U : ~0111U);
            entry.modified_ns = files[entry.number]->modified;
        } else {
            const fs::path on_disk = path_below(options.create.content, path);
            struct stat status {};
            if (::fstatat(AT_FDCWD, on_disk.c_str(), &status,
                          entry.type == S_IFLNK ? AT_SYMLINK_NOFOLLOW : 0) != 0)
                throw file_error(on_disk.string(), errno);
            entry.mode = status.st_mode;
            entry.modified_ns = nanoseconds_of(status.st_mtim);
        }
        entry.mode = options.create.chmod.apply(entry.mode & kSentModeBits, entry.type == S_IFDIR);
    }
    if (options.fill == Fill::kAdd || options.fill == Fill::kMirror) restrict_like_root(listing);
    if (options.fill != Fill::kNo) listing.at("").mode = ACCESSPERMS;  // it is not set, and hides nothing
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
