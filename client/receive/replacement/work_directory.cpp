#include "client/receive/replacement/work_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/hard_links.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"
#include "common/text/units.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLockName = "lock";
constexpr const char* kProgressName = "progress";
constexpr const char* kDisposableName = "disposable";
constexpr const char* kOldSuffix = ".old";

UpdatePaths update_paths_in(const fs::path& delivery, const fs::path& staged, const Place& place) {
    const fs::path second = fs::path(delivery).replace_extension(".stand-ins.extra");
    return {staged,         place.root(),       delivery / "transit", delivery / "old", second / "transit",
            second / "old", delivery / "update"};
}

/// NFS and FUSE give such a name to a deleted file until its last user closes it.
bool is_deleted_but_open(std::string_view name) {
    for (const std::string_view prefix : {".nfs", ".fuse_hidden"})
        if (name.starts_with(prefix) && name.size() >= prefix.size() + 16 &&
            name.find_first_not_of("0123456789abcdef", prefix.size()) == std::string_view::npos)
            return true;
    return false;
}

/// Deletes the disposable entries at and below `path`. Returns how many files and empty directories remain.
std::uint64_t delete_disposable(const fs::path& root, const std::string& path, const FileSet& disposable,
                                const std::function<void()>& step) {
    step();
    const fs::path on_disk = path_below(root, path);
    const auto status = link_status(on_disk);
    if (!status) return errno == ENOENT ? 0 : 1;
    const bool deletes = disposable.contains(path, *status);
    // This may be a second name of a delivered file, which must not look changed afterwards.
    if (S_ISREG(status->st_mode) && status->st_nlink > 1)
        return deletes && remove_hard_link(on_disk) == 0 ? 0 : 1;
    if (!S_ISDIR(status->st_mode)) return deletes && ::unlink(on_disk.c_str()) == 0 ? 0 : 1;
    const WritableDirectory writable(on_disk);
    // The second pass finds what appeared during the first.
    for (int pass = 0; pass < 2; ++pass) {
        std::uint64_t remaining = 0;
        for (const std::string& name : names_in(on_disk))
            if (!is_deleted_but_open(name))
                remaining += delete_disposable(root, child_of(path, name), disposable, step);
        if (remaining > 0) return remaining;
        if (!deletes) return 1;
        if (::rmdir(on_disk.c_str()) == 0) return 0;
        if (errno != ENOTEMPTY || ::access(on_disk.c_str(), R_OK) != 0) return 1;
    }
    return 0;
}

}  // namespace

fs::path push_record_of(const Place& place) {
    const std::string hash = sha256_hex(place.fill ? place.name + "/" : place.name);
    return place.directory / fmt::format("{}{:.16}", manifest::kPushRecordPrefix, hash);
}

WorkDirectory::WorkDirectory(Place place)
    : place_(std::move(place)), path_(push_record_of(place_) += ".work") {}

WorkDirectory::~WorkDirectory() {
    if (lock_.descriptor() < 0) return;
    for (const char* name : {kProgressName, kLockName}) ::unlink((path_ / name).c_str());
    lock_ = FileLock();
    // FUSE learns only a moment later that a file was closed.
    for (int tries = 0; tries < 10 && ::rmdir(path_.c_str()) != 0 && errno == ENOTEMPTY; ++tries)
        ::usleep(10'000);
}

bool WorkDirectory::exists() const {
    return is_there(path_);
}

bool WorkDirectory::try_lock() {
    if (lock_.descriptor() >= 0) return true;
    make_private_directory(path_);
    try {
        FileLock lock(path_ / kLockName, S_IRUSR | S_IWUSR, O_NOFOLLOW);
        if (lock.state() == FileLock::State::kBusy || !lock.is_at(path_ / kLockName)) return false;
        lock_ = std::move(lock);
        return true;
    } catch (const Error& error) {
        if (error.error_number() != ENOENT) throw;
        return false;  // the previous holder has just removed the directory
    }
}

ProgressMarker WorkDirectory::progress_marker() const {
    return ProgressMarker(path_ / kProgressName);
}

void WorkDirectory::save_record(const FileSet& record) const {
    const fs::path next = path_ / "record";
    const fs::path file = push_record_of(place_);
    record.save(next);
    // In a directory such as /tmp, another user's record cannot be replaced, and is not read either.
    if (::rename(next.c_str(), file.c_str()) == 0) return;
    const int reason = errno;
    ::unlink(next.c_str());
    if (reason != EPERM) throw file_error(file.string(), reason);
}

UpdatePaths WorkDirectory::begin_delivery(const fs::path& staged, const FileSet& disposable,
                                          bool keep_old) const {
    for (int number = 1;; ++number) {
        const fs::path delivery = path_ / fmt::format("{}{}", number, keep_old ? kOldSuffix : ".extra");
        UpdatePaths paths = update_paths_in(delivery, staged, place_);
        if (is_there(delivery) || is_there(paths.aside.parent_path())) continue;
        make_directories(delivery);
        disposable.save(delivery / kDisposableName);
        make_directories(paths.aside.parent_path());
        return paths;
    }
}

void WorkDirectory::store_renames(const UpdatePlan& plan) const {
    for (const std::string& path : plan.merged) require_stored_renames(path_below(place_.root(), path));
    require_stored_renames(place_.directory);
}

void WorkDirectory::recover(const std::function<void()>& step,
                            const std::function<void(const std::string&)>& warn,
                            const StagingFolder* staging) const {
    for (const std::string& name : names_in(path_)) {
        try {
            const UpdatePaths paths = update_paths_in(path_ / name, path_ / name, place_);
            if (!TreeUpdate::resume(paths, step) && staging != nullptr && is_there(paths.live) &&
                staging->is_undelivered(paths.transit, place_.name))
                rename_to_free_name(paths.transit, staging->content(place_.name));
        } catch (const Error& error) {
            warn(std::string("cannot finish an interrupted update: ") + error.what());
        }
    }
    for (const Moved& moved : finish_deliveries(step))
        warn(fmt::format("moved {} from an interrupted update to {}", count_of(moved.entries, "path"),
                         moved.to.string()));
}

std::vector<WorkDirectory::Moved> WorkDirectory::finish_deliveries(const std::function<void()>& step,
                                                                   const fs::path& name) const {
    const fs::path base = name.empty() ? place_.directory / place_.name : name;
    std::vector<Moved> moved;
    for (const std::string& entry : names_in(path_)) {
        const fs::path delivery = path_ / entry;
        if (entry == kLockName || entry == kProgressName || ::unlink(delivery.c_str()) == 0)
            continue;  // a file is an unfinished record
        const UpdatePaths paths = update_paths_in(delivery, {}, place_);
        delete_all(paths.scratch);
        const FileSet disposable = FileSet::load(delivery / kDisposableName);
        const FileSet nothing;
        const auto is_gone = [](const fs::path& path) { return !link_status(path) && errno == ENOENT; };
        // It was killed between the two renames that take the place of an exchange.
        if (is_gone(place_.root()) && is_there(paths.transit)) move_to_free_name(paths.old, place_.root());
        for (const fs::path& tree : {paths.old, paths.transit}) {
            const bool keeps_all = tree == paths.old && delivery.extension() == kOldSuffix;
            const std::uint64_t remaining =
                delete_disposable(tree, "", keeps_all ? nothing : disposable, step);
            if (remaining == 0) continue;
            // Its directories may have the source's modes instead of those that protected the host's files.
            if (tree == paths.transit && fs::is_directory(fs::symlink_status(tree)))
                change_mode(tree, S_IRWXU);
            const WritableDirectory writable(tree);
            moved.push_back({move_to_numbered_name(tree, fs::path(base) += delivery.extension()), remaining,
                             delivery.extension() == kOldSuffix});
            require_stored_renames(base.parent_path());
        }
        std::error_code still_open;  // a later call removes it
        if (is_gone(paths.old) && is_gone(paths.transit)) fs::remove_all(delivery, still_open);
    }
    return moved;
}

}  // namespace shoal::client
