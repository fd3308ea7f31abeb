#include "client/receive/staging/finish_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <unordered_set>
#include <utility>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/staging/link_check.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/empty_folders.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Creates entries below one root, and checks each directory on the way to them once.
class TreeBuilder {
  public:
    explicit TreeBuilder(fs::path root) : root_(std::move(root)) {}

    void directory(const fs::path& path) {
        if (!checked_.insert(path.string()).second) return;
        if (!path.empty()) directory(path.parent_path());
        const fs::path full = path.empty() ? root_ : root_ / path;
        std::error_code ignored;
        if (!make_real_directory(full) && fs::is_symlink(full, ignored)) throw link_error(full);
    }

    /// Replaces a link with another text, but nothing else.
    void link(const fs::path& path, const std::string& text) {
        directory(path.parent_path());
        const fs::path full = root_ / path;
        std::error_code no_link;
        if (fs::read_symlink(full, no_link).string() == text) return;
        if ((!no_link && ::unlink(full.c_str()) != 0) || ::symlink(text.c_str(), full.c_str()) != 0)
            throw file_error(full.string(), errno);
    }

    void empty_file(const fs::path& path) {
        directory(path.parent_path());
        const fs::path full = root_ / path;
        FileDescriptor file(::open(full.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666));
        if (file.get() < 0 && errno != EEXIST) throw file_error(full.string(), errno);
        close_written(file, full);
    }

  private:
    fs::path root_;
    std::unordered_set<std::string> checked_;
};

/// An executable file may be run by everyone who may read it. The comparison that follows reports a failure.
void set_executable(const fs::path& path, bool executable) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;
    if (((status.st_mode & S_IXUSR) != 0) == executable) return;
    const mode_t readable = status.st_mode & 0444;
    ::chmod(path.c_str(), (status.st_mode & 0666) | (executable ? readable >> 2 : 0));
}

}  // namespace

void finish_tree(const manifest::Manifest& manifest, const fs::path& root, manifest::Match match) {
    TreeBuilder builder(manifest.single_file ? root.parent_path() : root);
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad) continue;
        if (!file.symlink.empty()) {
            builder.link(file.path, manifest::link_text(file.path, file.symlink));
            continue;
        }
        if (file.size == 0) builder.empty_file(file.path);
        if (file.executable) set_executable(file_path(manifest, file, root), true);
    }
    create_tree_entries(manifest, root);
    restrict_private(manifest, root);
    // A file is rarely executable by mistake, and an exact comparison shows that.
    if (match == manifest::Match::kExact && tree_difference(manifest, root, match).empty()) return;
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad && !file.executable) set_executable(file_path(manifest, file, root), false);
    if (const std::string differs = tree_difference(manifest, root, match); !differs.empty())
        throw Error(ExitCode::kMismatch, root.string(), "does not match the manifest: " + differs,
                    "check that no other program changes this directory");
}

void restrict_private(const manifest::Manifest& manifest, const fs::path& root,
                      const std::function<bool(const std::string&)>& selects) {
    if (manifest.private_paths.empty()) return;
    const auto restrict = [&](const std::string& path) {
        const mode_t denied = manifest::denied_bits(manifest::readers_of(manifest.private_paths, path));
        if (denied == 0 || (selects && !selects(path))) return;
        const fs::path entry = path_below(root, path);
        const auto status = link_status(entry);
        if (status && !S_ISLNK(status->st_mode) && (status->st_mode & denied) != 0)
            change_mode(entry, status->st_mode & ALLPERMS & ~denied);
    };
    restrict("");
    if (manifest.single_file) return;
    for (const std::string_view directory : manifest::directories_of(manifest.files, manifest.tree_entries))
        restrict(std::string(directory));
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad) restrict(file.path);
}

void protect_directory(const manifest::Manifest& manifest, const fs::path& directory) {
    if (manifest.private_paths.empty()) return;
    make_private_directory(directory);
    if (const auto status = link_status(directory); status && (status->st_mode & (S_IXGRP | S_IXOTH)) != 0)
        throw Error(ExitCode::kFileSystem, (directory.parent_path() / manifest.name).string(),
                    "is private, but this file system does not store permissions",
                    "choose another directory, or have it sent with --chmod a+rX");
}

Error changed_during_delivery(const std::string& path) {
    return {ExitCode::kMismatch, path, "changed before it could be delivered",
            "check that no other program changes this directory"};
}

void create_tree_entries(const manifest::Manifest& manifest, const fs::path& root) {
    TreeBuilder builder(root);
    for (const manifest::TreeEntry& entry : manifest.tree_entries)
        entry.link.empty() ? builder.directory(entry.path) : builder.link(entry.path, entry.link);
}

void remove_tree_entries(const manifest::Manifest& manifest, const fs::path& root) {
    if (manifest.tree_entries.empty() || link_in_the_way(root.parent_path(), {}, manifest)) return;
    std::vector<fs::path> removed;
    for (const manifest::TreeEntry& entry : manifest.tree_entries) {
        const fs::path path = root / entry.path;
        std::error_code no_link;
        if (entry.link.empty())
            ::rmdir(path.c_str());
        else if (fs::read_symlink(path, no_link).string() == entry.link)
            ::unlink(path.c_str());
        removed.push_back(root.filename() / entry.path);
    }
    remove_empty_folders(removed, root.parent_path());
}

void move_tree_entries(const manifest::Manifest& manifest, const fs::path& from, const fs::path& to) {
    create_tree_entries(manifest, to);
    restrict_private(manifest, to);
    remove_tree_entries(manifest, from);
}

}  // namespace shoal::client
