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
#include "client/receive/update/repair.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/mount_table.hpp"
#include "common/posix/rename.hpp"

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
    if (::fstatat(parent, name, &info, AT_SYMLINK_NOFOLLOW) != 0) throw file_error(path, errno);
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
    const std::string marked = fs::read_symlink(tree_marker(link()), error).string();
    return (error || marked == content.substr(0, content.find('/'))) &&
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
    if (fs::exists(fs::symlink_status(next, error))) delete_all(next);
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
    if (!fs::is_symlink(fs::symlink_status(link(), error)) && is_linked_tree(link(), files))
        return mark_tree(link(), release);
    const fs::path tree = folder_ / tree_name(release);
    if (!is_linked_tree(tree, files)) {
        if (fs::exists(fs::symlink_status(tree, error))) delete_all(tree);
        make_linked_tree(files, tree);
    }
    mark_tree(tree, release);
    if (exchange(tree)) put_away(tree);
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
    const std::string release = release_of(old);
    const fs::path place = folder_ / tree_name(release);
    std::error_code error;
    if (release.empty() || fs::is_symlink(fs::symlink_status(old, error))) return delete_all(old);
    if (place == old) return;
    if (fs::exists(fs::symlink_status(place, error))) delete_all(place);
    if (::rename(old.c_str(), place.c_str()) != 0) throw file_error(place.string(), errno);
}

std::string ReleaseFolders::release_of(const fs::path& tree) const {
    std::error_code error;
    const std::string marked = fs::read_symlink(tree_marker(tree), error).string();
    std::string similar;
    for (fs::directory_iterator entry(folder_, error), end; !error && entry != end; entry.increment(error)) {
        std::string name = entry->path().filename().string();
        if (name.starts_with('.') || entry->path() == link() || !entry->is_directory(error)) continue;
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
    const fs::path marker = tree_marker(tree);
    std::error_code error;
    if (fs::read_symlink(marker, error) == release) return;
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

std::string ReleaseFolders::free_name(std::int64_t number, std::string_view digest) const {
    std::string name = std::to_string(number);
    std::error_code error;
    if (!fs::exists(fs::symlink_status(folder_ / name, error))) return name;
    constexpr std::size_t kDigits = 8;
    return fmt::format("{}-{}", number, digest.substr(0, kDigits));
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

void ReleaseFolders::keep_later_files(std::string_view release, const struct stat& directory) const {
    const fs::path root = folder_ / release;
    // make_read_only() has changed the directory last.
    const std::int64_t completed_ns = nanoseconds_of(directory.st_ctim);
    client::RepairPlan plan;
    for_all(root, [&](const std::string& path, const struct stat& info) {
        const bool moved_here = (info.st_mode & S_IWUSR) != 0 && nanoseconds_of(info.st_ctim) > completed_ns;
        if (!S_ISDIR(info.st_mode) && (moved_here || nanoseconds_of(info.st_mtim) > completed_ns))
            plan.obstacles.insert(path.substr(root.native().size() + 1));
    });
    client::begin_repair(plan, root, root, folder_ / kNextExtra);
}

fs::path ReleaseFolders::hide(std::string_view release) const {
    const fs::path from = folder_ / release;
    fs::path to = folder_ / (kGone + std::string(release));
    struct stat info {};
    if (::lstat(from.c_str(), &info) != 0) return {};
    try {
        if (S_ISDIR(info.st_mode) && (info.st_mode & S_IWUSR) == 0) keep_later_files(release, info);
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
