#include "client/send/content_snapshot.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include <algorithm>
#include "client/content/content_watch.hpp"
#include "client/content/hard_links.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/lost_writes.hpp"
#include "manifest/open_writers.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

constexpr const char* kServed = "served";

/// Nobody needs to hear that a file system has no reflinks, only that one which has them was of no use.
bool has_reflinks(const fs::path& path) {
    struct statfs info {};
    if (::statfs(path.c_str(), &info) != 0) return false;
    return info.f_type == BTRFS_SUPER_MAGIC || info.f_type == XFS_SUPER_MAGIC;
}

/// As readable as the original, as far as we may say so: a daemon that runs as another user may read that.
void copy_access(const struct stat& from, int to) {
    constexpr auto kAsItIs = static_cast<uid_t>(-1);
    const bool has_group =
        ::fchown(to, from.st_uid, from.st_gid) == 0 || ::fchown(to, kAsItIs, from.st_gid) == 0;
    // Another group gets only the permissions of other users.
    const mode_t kept = has_group ? ACCESSPERMS : S_IRWXU | S_IRWXO | (from.st_mode & S_IRWXO) << 3;
    if (::fchmod(to, from.st_mode & kept) != 0) throw file_error("a snapshot", errno);
}

/// Folders on the way to a file, with the access of the original ones.
void make_folders(const fs::path& from, const fs::path& to) {
    if (::mkdir(to.c_str(), S_IRWXU) != 0) {
        if (errno == EEXIST) return;
        if (errno != ENOENT) throw file_error(to.string(), errno);
        make_folders(from.parent_path(), to.parent_path());
        if (::mkdir(to.c_str(), S_IRWXU) != 0) throw file_error(to.string(), errno);
    }
    const FileDescriptor folder = open_directory(to);
    struct stat original {};
    if (folder.get() < 0) throw file_error(to.string(), errno);
    // A directory whose deletion is not published yet gets the access of its parent.
    if (::stat((from / "").c_str(), &original) != 0 && ::stat(to.parent_path().c_str(), &original) != 0)
        throw file_error(to.string(), errno);
    original.st_mode |= S_IRWXU;  // it is to be deleted one day
    copy_access(original, folder.get());
}

/// Throws Error (kFileSystem) with the number of what clone() says.
void copy(const fs::path& from, const fs::path& to, const ContentSnapshot::CloneFile& clone) {
    const FileDescriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat original {};
    if (source.get() < 0 || ::fstat(source.get(), &original) != 0) throw file_error(from.string(), errno);
    FileDescriptor target(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (target.get() < 0) throw file_error(to.string(), errno);
    if (!clone(source.get(), target.get())) throw file_error(from.string(), errno);
    copy_access(original, target.get());
    close_written(target, to);
}

void make_snapshot_link(const fs::path& path, const std::string& text) {
    ::unlink(path.c_str());  // the file list may have made it already, with a normalised text
    if (::symlink(text.c_str(), path.c_str()) != 0) throw file_error(path.string(), errno);
}

bool send_whole_file(int from, int to) {
    constexpr std::size_t kStep = 64u << 20;
    while (true) {
        const ssize_t sent = ::sendfile(to, from, nullptr, kStep);
        if (sent == 0 || (sent < 0 && errno != EINTR)) return sent == 0;
    }
}

/// Links cannot cross a mount, not even a bind mount of the same file system.
bool is_mount_root(const fs::path& path) {
    struct statx info {};
    struct stat parent {};
    if (::statx(AT_FDCWD, path.c_str(), 0, 0, &info) != 0 || ::stat(path.parent_path().c_str(), &parent) != 0)
        return false;
    return (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0 ||
           makedev(info.stx_dev_major, info.stx_dev_minor) != parent.st_dev;
}

bool cannot_clone(int error_number) {
    return error_number == EOPNOTSUPP || error_number == ENOTTY || error_number == EINVAL ||
           error_number == ENOSYS;
}

}  // namespace

ContentSnapshot::ContentSnapshot(fs::path folder, fs::path content, FileLock lock)
    : folder_(std::move(folder)), content_(std::move(content)), lock_(std::move(lock)) {}

ContentSnapshot::~ContentSnapshot() {
    if (!left_) remove(folder_);
}

std::unique_ptr<ContentSnapshot> ContentSnapshot::make_in(const fs::path& directory,
                                                          const fs::path& content) {
    std::string folder = (directory / kSnapshotPrefix).string() + "XXXXXX";
    if (::mkdtemp(folder.data()) == nullptr) throw file_error(directory.string(), errno);
    return std::unique_ptr<ContentSnapshot>(
        new ContentSnapshot(folder, fs::path(folder) / content.filename(), FileLock(open_directory(folder))));
}

void ContentSnapshot::fill(
    const fs::path& content, const manifest::Walk& walk,
    const std::function<void(const manifest::WalkedFile&, const fs::path& to)>& put) const {
    for (const manifest::WalkedFile& file : walk.files) {
        const fs::path to = walk.single_file ? content_ : content_ / file.path;
        if (!walk.single_file) make_folders(fs::path(file.on_disk).parent_path(), to.parent_path());
        if (file.symlink.empty())
            put(file, to);
        else
            make_snapshot_link(to, manifest::link_text(file.path, file.symlink));
    }
    for (const manifest::TreeEntry& entry : walk.tree_entries) {
        const fs::path directory =
            entry.link.empty() ? fs::path(entry.path) : fs::path(entry.path).parent_path();
        make_folders(content / directory, content_ / directory);
        if (!entry.link.empty()) make_snapshot_link(content_ / entry.path, entry.link);
    }
    constexpr mode_t kForAll = 0755;  // what is in it has the original's access
    if (::chmod(folder_.c_str(), kForAll) != 0) throw file_error(folder_.string(), errno);
}

std::unique_ptr<ContentSnapshot> ContentSnapshot::take_selected(const fs::path& content,
                                                                const manifest::Walk& walk,
                                                                const ChooseSource& choose) {
    const bool beside = !is_mount_root(content) && ::access(content.parent_path().c_str(), W_OK) == 0;
    std::unique_ptr<ContentSnapshot> snapshot = make_in(beside ? content.parent_path() : content, content);
    bool reflinks = true;
    snapshot->fill(content, walk, [&](const manifest::WalkedFile& file, const fs::path& to) {
        const FileSource chosen = choose(file);
        const fs::path& same = chosen.earlier;
        if (!same.empty() && add_hard_link(same, to) == 0) return;
        const fs::path from = same.empty() ? fs::path(file.on_disk) : same;
        if (chosen.bytes != nullptr)
            return copy(from, to, [&](int, int target) { return write_all(target, *chosen.bytes) == 0; });
        if (reflinks) {
            copy(from, to, [&](int source, int target) {
                reflinks = clone_file(source, target);
                return true;
            });
            if (reflinks) return;
            ::unlink(to.c_str());
        }
        if (chosen.copy || add_hard_link(from, to) != 0) copy(from, to, send_whole_file);
    });
    return snapshot;
}

std::unique_ptr<ContentSnapshot> ContentSnapshot::take(const fs::path& content,
                                                       const manifest::WalkOptions& options,
                                                       const manifest::Walk& walk,
                                                       const std::function<void(const std::string&)>& warn,
                                                       const CloneFile& clone, const EarlierCopy& earlier) {
    if (walk.files.empty()) return nullptr;
    const auto none = [&](const Error& why) {
        const bool expected = why.error_number() == 0 || has_reflinks(content);
        if (expected && !cannot_clone(why.error_number()))
            warn(fmt::format("no snapshot: {}: leave it unchanged until the followers have it", why.what()));
        return nullptr;
    };
    std::unique_ptr<ContentSnapshot> snapshot;
    try {
        snapshot = make_in(content.parent_path(), content);
        snapshot->fill(content, walk, [&](const manifest::WalkedFile& file, const fs::path& to) {
            const fs::path same = earlier ? earlier(file) : fs::path();
            if (same.empty() || add_hard_link(same, to) != 0) copy(file.on_disk, to, clone);
        });
        if (const auto open = manifest::files_open_for_writing(walk); !open.empty())
            throw Error(ExitCode::kFileSystem, open.front(), "it is open for writing");
        const manifest::Walk after = manifest::walk_content(content, options);
        const auto same = [](const auto& one, const auto& other) {
            return one == other && one.changed == other.changed;
        };
        if (!std::ranges::equal(after.files, walk.files, same) || after.tree_entries != walk.tree_entries)
            throw Error(ExitCode::kFileSystem, content.string(), "it changed while the snapshot was taken");
    } catch (const Error& failure) {
        return none(failure);
    }
    return snapshot;
}

bool ContentSnapshot::is_folder(const fs::path& folder) {
    return folder.filename().string().starts_with(kSnapshotPrefix);
}

void ContentSnapshot::note_served(const fs::path& folder) {
    write_file_atomically(folder / kServed, {}, Overwrite::kYes);
}

fs::file_time_type ContentSnapshot::served_since(const fs::path& folder) {
    std::error_code error;
    const auto time = fs::last_write_time(folder / kServed, error);
    return error ? fs::file_time_type::min() : time;
}

void ContentSnapshot::remove(const fs::path& folder) {
    std::error_code ignored;
    unlink_files(folder);
    fs::remove_all(folder, ignored);
}

void ContentSnapshot::remove_leftovers(const fs::path& folder,
                                       const std::function<bool(const fs::path&)>& served) {
    for (const std::string& name : names_in(folder)) {
        const fs::path one = folder / name;
        if (!is_folder(one)) continue;
        const FileLock lock(open_directory(one));
        if (lock.state() != FileLock::State::kHeld) continue;  // its maker runs, or it is somebody else's
        if (served_since(one) == fs::file_time_type::min() || !served(one)) remove(one);
    }
}

}  // namespace shoal::client
