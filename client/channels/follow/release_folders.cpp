#include "client/channels/follow/release_folders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <set>
#include <system_error>

#include "client/channels/follow/linked_tree.hpp"
#include "client/receive/reuse/reuse.hpp"
#include "client/receive/update/move_aside.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/mount_table.hpp"
#include "common/posix/rename.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr const char* kGone = ".gone-";
constexpr const char* kNext = ".current.next";
constexpr const char* kNextExtra = ".extra.next";
constexpr const char* kTree = ".tree-";
constexpr const char* kTreeMarker = ".linked-";

using EntryVisitor = std::function<void(const std::string&, const struct stat&)>;

/// A name relative to its open directory is found several times faster than a whole path.
void visit_entry(int parent, const char* name, const std::string& path, const EntryVisitor& visit) {
    struct stat info {};
    if (::fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) != 0) {
        if (errno == ENOENT && parent != AT_FDCWD) return;  // it was deleted meanwhile
        throw file_error(path, errno);
    }
    if (S_ISLNK(info.st_mode)) return;
    if (S_ISDIR(info.st_mode)) {
        const FileDescriptor directory = open_directory(path);
        if (directory.get() < 0) throw file_error(path, errno);
        for (const std::string& below : list_directory(path))
            visit_entry(directory.get(), below.c_str(), path + '/' + below, visit);
    }
    visit(path, info);
}

/// `visit` for what is below `root`, which comes last; links are neither visited nor followed.
void for_all(const fs::path& root, const EntryVisitor& visit) {
    visit_entry(AT_FDCWD, root.c_str(), root.native(), visit);
}

/// Returns the paths of the `chosen` files, relative to `root`.
std::vector<std::string> files_below(
    const fs::path& root, const std::function<bool(std::string_view, const struct stat&)>& chosen) {
    std::vector<std::string> files;
    for_all(root, [&](std::string_view path, const struct stat& info) {
        if (S_ISDIR(info.st_mode)) return;
        path.remove_prefix(root.native().size() + 1);
        if (chosen(path, info)) files.emplace_back(path);
    });
    return files;
}

void set_mode(const fs::path& path, mode_t mode) {
    if (const int reason = change_mode(path, mode)) throw file_error(path.string(), reason);
}

}  // namespace

void ReleaseFolders::open() const {
    make_directories(folder_);
    std::error_code error;
    if (::access(folder_.c_str(), W_OK | X_OK) != 0) throw file_error(folder_.string(), errno);
    const fs::file_status status = fs::symlink_status(link(), error);
    if (fs::exists(status) && !fs::is_symlink(status) && release_of(link()).empty())
        throw Error(ExitCode::kFileSystem, link().string(), "already exists and is not a symbolic link",
                    "move it away, or choose another directory");
    // An earlier version wrote no markers.
    if (const std::string release = fs::is_directory(status) ? release_of(link()) : ""; !release.empty())
        mark_tree(link(), release);
    // Of a daemon that was killed right after a switch.
    for (const std::string& name : names_in(folder_))
        if (name.starts_with(kTree) || name == kNext) put_away(folder_ / name);
}

std::string ReleaseFolders::tree_name(std::string_view release) {
    return kTree + std::string(release);
}

std::string ReleaseFolders::link_target() const {
    std::error_code error;
    return fs::read_symlink(link(), error).string();
}

bool ReleaseFolders::is_current(std::string_view content) const {
    if (content.empty()) return false;  // what it is called is not known yet
    std::error_code error;
    const fs::path target = fs::read_symlink(link(), error);
    if (!error) return target == content;
    const std::string marked = marked_release(link());
    return (marked.empty() || marked == content.substr(0, content.find('/'))) &&
           may_be_linked_tree(link(), folder_ / content);
}

void ReleaseFolders::point_to(std::string_view content) const {
    placement_ == Placement::kExchange ? put_tree_of(content) : point_link_to(content);
    remove_stale_markers();
    sync_folder(folder_);
}

void ReleaseFolders::point_link_to(std::string_view content) const {
    const fs::path next = folder_ / kNext;
    std::error_code error;
    delete_tree(next);
    if (::symlink(std::string(content).c_str(), next.c_str()) != 0) {
        if (errno != ENOSYS && errno != EOPNOTSUPP) throw file_error(next.string(), errno);
        throw Error(ExitCode::kFileSystem, folder_.string(), "its file system has no symbolic links",
                    "follow the channel in another directory");
    }
    if (fs::is_directory(fs::symlink_status(link(), error))) {
        if (exchange(next)) put_away(next);
    } else if (::rename(next.c_str(), link().c_str()) != 0) {
        throw file_error(link().string(), errno);
    }
}

void ReleaseFolders::put_tree_of(std::string_view content) const {
    const fs::path files = folder_ / content;
    const std::string release(content.substr(0, content.find('/')));
    std::error_code error;
    // A tree is repaired where it is, because a container may have it as its volume.
    const bool is_shown = fs::is_directory(fs::symlink_status(link(), error)) &&
                          (marked_release(link()) == release || is_linked_tree(link(), files));
    const fs::path tree = is_shown ? link() : folder_ / tree_name(release);
    if (!is_linked_tree(tree, files)) {
        move_aside(tree, foreign_entries(tree, files), release);
        link_tree(files, tree);
    }
    mark_tree(tree, release);
    if (!is_shown && exchange(tree)) put_away(tree);
}

bool ReleaseFolders::exchange(const fs::path& next) const {
    const int reason = exchange_names(next, link());
    if (reason == 0) return true;
    if (reason == ENOTSUP)
        throw Error(ExitCode::kFileSystem, folder_.string(),
                    "its file system cannot exchange two directories", "use 'shoal follow --place link'");
    if (reason != ENOENT) throw file_error(link().string(), reason);
    if (::rename(next.c_str(), link().c_str()) != 0) throw file_error(link().string(), errno);
    return false;
}

void ReleaseFolders::put_away(const fs::path& old) const {
    std::error_code error;
    const std::string release = fs::is_symlink(old, error) ? "" : release_of(old);
    const fs::path place = folder_ / tree_name(release);
    if (release.empty()) return delete_tree(old);
    if (place == old) return;
    delete_tree(place);
    if (::rename(old.c_str(), place.c_str()) != 0) throw file_error(place.string(), errno);
}

void ReleaseFolders::delete_tree(const fs::path& tree) const {
    keep_single_files(tree, "current");
    delete_all(tree);
}

void ReleaseFolders::keep_single_files(const fs::path& tree, std::string_view name) const {
    if (std::error_code missing; fs::is_directory(fs::symlink_status(tree, missing)))
        move_aside(tree, files_below(tree, [](const auto&, const auto& info) { return info.st_nlink == 1; }),
                   name);
}

void ReleaseFolders::move_aside(const fs::path& root, const std::vector<std::string>& paths,
                                std::string_view name) const {
    client::move_aside(root, paths, folder_ / name, folder_ / kNextExtra);
}

std::string ReleaseFolders::marked_release(const fs::path& tree) const {
    std::error_code unmarked;
    return fs::read_symlink(tree_marker(tree), unmarked).string();
}

std::string ReleaseFolders::release_of(const fs::path& tree) const {
    std::error_code error;
    const std::string marked = marked_release(tree);
    std::string similar;
    for (fs::directory_iterator entry(folder_, error), end; !error && entry != end; entry.increment(error)) {
        std::string name = entry->path().filename().string();
        if (name.starts_with('.') || entry->path() == link() || !entry->is_directory(error)) continue;
        if (!marked.empty() && name != marked && fs::exists(folder_ / marked, error)) continue;
        std::vector<fs::path> roots{entry->path()};
        for (fs::directory_iterator root(entry->path(), error); !error && root != end; root.increment(error))
            if (root->is_directory(error)) roots.push_back(root->path());
        for (const fs::path& root : roots) {
            if (!may_be_linked_tree(tree, root)) continue;
            if (name == marked || (marked.empty() && is_linked_tree(tree, root))) return name;
            similar = name;
        }
    }
    return similar;
}

fs::path ReleaseFolders::tree_marker(const fs::path& tree) const {
    struct stat info {};
    return folder_ / fmt::format("{}{}", kTreeMarker, ::lstat(tree.c_str(), &info) == 0 ? info.st_ino : 0);
}

void ReleaseFolders::mark_tree(const fs::path& tree, const std::string& release) const {
    if (marked_release(tree) == release) return;
    const fs::path marker = tree_marker(tree);
    ::unlink(marker.c_str());
    if (::symlink(release.c_str(), marker.c_str()) != 0) throw file_error(marker.string(), errno);
}

void ReleaseFolders::remove_stale_markers() const {
    std::set<fs::path> markers;
    std::set<fs::path> used{tree_marker(link())};
    for (const std::string& name : names_in(folder_)) {
        if (name.starts_with(kTreeMarker)) markers.insert(folder_ / name);
        if (name.starts_with(kTree)) used.insert(tree_marker(folder_ / name));
    }
    for (const fs::path& marker : markers)
        if (!used.contains(marker)) ::unlink(marker.c_str());
}

std::string ReleaseFolders::free_name(std::int64_t number, std::string_view digest,
                                      const std::function<bool(const std::string&)>& is_taken) const {
    constexpr std::size_t kDigits = 8;
    const std::string suffixed = fmt::format("{}-{}", number, digest.substr(0, kDigits));
    std::string name = std::to_string(number);
    std::error_code error;
    for (int count = 1; is_taken(name) || fs::exists(fs::symlink_status(folder_ / name, error)); ++count)
        name = count == 1 ? suffixed : fmt::format("{}-{}", suffixed, count);
    return name;
}

void ReleaseFolders::make(std::string_view release) const {
    const fs::path path = folder_ / release;
    if (::mkdir(path.c_str(), 0777) != 0 && errno != EEXIST) throw file_error(path.string(), errno);
}

void ReleaseFolders::make_read_only(std::string_view release) const {
    for_all(folder_ / release, [](const std::string& path, const struct stat& info) {
        constexpr mode_t kWrite = S_IWUSR | S_IWGRP | S_IWOTH;
        if ((info.st_mode & kWrite) != 0) set_mode(path, info.st_mode & ~kWrite);
    });
}

void ReleaseFolders::make_writable(std::string_view release) const {
    const fs::path root = folder_ / release;
    std::error_code error;
    if (!fs::exists(root, error)) return;
    // A folder lets nobody in who has not the right to look; that one is never taken away.
    for_all(root, [](const std::string& path, const struct stat& info) {
        const bool shared = S_ISREG(info.st_mode) && info.st_nlink > 1;
        if ((info.st_mode & S_IWUSR) == 0 && !shared) set_mode(path, info.st_mode | S_IWUSR);
    });
}

bool ReleaseFolders::contains_mount(std::string_view release) const {
    std::error_code error;
    const std::string real = fs::canonical(folder_ / release, error).string();
    return !error && std::ranges::any_of(mounts_around(real), [&](const Mount& mount) {
        return mount.point.starts_with(real + "/");
    });
}

void ReleaseFolders::keep_foreign_files(std::string_view release, const struct stat& directory,
                                        const Lists& lists) const {
    // make_read_only() has changed the directory last.
    const bool is_complete = (directory.st_mode & S_IWUSR) == 0;
    const std::int64_t completed_ns = nanoseconds_of(directory.st_ctim);
    const auto is_foreign = [&](std::string_view path, const struct stat& info) {
        if (lists && !lists(path) && !manifest::is_working_directory(path.substr(0, path.find('/'))))
            return true;
        const bool moved_here = (info.st_mode & S_IWUSR) != 0 && nanoseconds_of(info.st_ctim) > completed_ns;
        return is_complete && (moved_here || nanoseconds_of(info.st_mtim) > completed_ns);
    };
    keep_single_files(folder_ / tree_name(release), release);
    move_aside(folder_ / release, files_below(folder_ / release, is_foreign), release);
}

fs::path ReleaseFolders::hide(std::string_view release, const Lists& lists) const {
    const fs::path from = folder_ / release;
    fs::path to = folder_ / (kGone + std::string(release));
    struct stat info {};
    if (::lstat(from.c_str(), &info) != 0) return {};
    try {
        if (S_ISDIR(info.st_mode) && release != client::kPartialRelease)
            keep_foreign_files(release, info, lists);
    } catch (const Error& failure) {
        // Such as another user's directory, which could not be deleted either.
        log::warning("a whole release is moved aside",
                     {{"to", client::move_to_extra(from, from).string()}, {"why", failure.what()}});
        return {};
    }
    std::error_code error;
    for (int number = 2; fs::exists(fs::symlink_status(to, error)); ++number)
        to = folder_ / fmt::format("{}{}.{}", kGone, release, number);
    // A folder that is moved has its entry ".." written to.
    set_mode(from, info.st_mode | S_IWUSR);
    const fs::path tree = folder_ / tree_name(release);
    if (struct stat other{}; ::lstat(tree.c_str(), &other) == 0) {
        set_mode(tree, other.st_mode | S_IWUSR);
        if (::rename(tree.c_str(), (from / kTree).c_str()) != 0) throw file_error(tree.string(), errno);
    }
    if (::rename(from.c_str(), to.c_str()) != 0) throw file_error(from.string(), errno);
    return to;
}

std::vector<fs::path> ReleaseFolders::hidden() const {
    std::vector<fs::path> all;
    for (const std::string& name : names_in(folder_))
        if (name.starts_with(kGone)) all.push_back(folder_ / name);
    return all;
}

}  // namespace shoal::daemon
