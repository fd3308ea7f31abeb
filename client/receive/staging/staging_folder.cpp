#include "client/receive/staging/staging_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/staging/delivery_note.hpp"
#include "client/receive/staging/flush_watch.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

constexpr const char* kContent = "content";
constexpr const char* kDelivered = "..";  // where the session's folder leads then
constexpr const char* kDelivery = "delivery";
constexpr const char* kLock = "lock";
constexpr const char* kNextLink = "at.next";
constexpr std::size_t kHashDigits = 16;  // 64 bits: two torrents of one folder do not meet by chance

bool is_folder(const fs::path& path) {
    struct stat info {};
    return ::lstat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode);
}

/// FAT and exFAT report EPERM, and FUSE and SMB one of the others.
bool lacks_links(int reason) {
    return reason == EPERM || reason == ENOSYS || reason == ENOTSUP || reason == EIO;
}

std::optional<std::string> read_if_there(const fs::path& path) {
    if (!is_there(path)) return std::nullopt;
    return read_file(path, manifest::kMaxManifestBytes);
}

}  // namespace

StagingFolder::StagingFolder(const fs::path& target, std::string_view info_hash, Access access)
    : target_(fs::absolute(target)),
      folder_(target_ / fmt::format(".shoal-{}", info_hash.substr(0, kHashDigits))),
      access_(access) {}

bool StagingFolder::has_lost_lock() const {
    return finds_lock_ && lock_.descriptor() >= 0 && !lock_.is_at(folder_ / kLock);
}

bool StagingFolder::is_intact() const {
    std::error_code missing;
    return lock_.descriptor() >= 0 && !has_lost_lock() &&
           fs::is_directory(follow_link_file(session_folder()), missing);
}

bool StagingFolder::try_lock() {
    if (has_lost_lock()) lock_ = FileLock();
    if (lock_.descriptor() >= 0) return true;
    FileLock lock;
    // The previous holder may delete the lock file and the directory at any point in here.
    constexpr int kMaxTries = 10;
    for (int tries = 1;; ++tries) {
        if (access_ == Access::kPrivate) {
            plain_ = make_private_directory(folder_);
        } else {
            plain_ = ::mkdir(folder_.c_str(), 0777) == 0;
            if (!plain_ && errno != EEXIST) make_directories(folder_);
        }
        try {
            lock = FileLock(folder_ / kLock, 0666, O_NOFOLLOW);
        } catch (const Error& error) {
            if (error.error_number() == ENOENT && tries < kMaxTries) continue;
            throw;
        }
        if (lock.state() == FileLock::State::kBusy) return false;
        finds_lock_ = lock.is_at(folder_ / kLock);
        if (finds_lock_ || tries == kMaxTries) break;
    }
    if (lock.state() == FileLock::State::kUnsupported) {
        static std::once_flag warned;
        std::call_once(warned, [this] {
            log::warning("the file system has no locks: do not download one torrent into it twice at once",
                         {{"folder", target_.string()}});
        });
    }
    lock_ = std::move(lock);
    link_ = next_ = nullptr;
    return true;
}

void StagingFolder::open() {
    if (!try_lock()) {
        throw Error(ExitCode::kFileSystem, target_.string(),
                    "another shoal process is downloading the same torrent into this directory",
                    "wait for it, or choose another directory");
    }
    if (link_ != nullptr) return;
    const fs::path inside = folder_ / kContent;
    plain_ =
        plain_ && ::mkdir(inside.c_str(), 0777) == 0 && ::symlink(kContent, session_folder().c_str()) == 0;
    if (plain_) {
        link_ = kContent;
        return;
    }
    make_directories(inside);
    // A session may have created it as a directory, at the moment when the link was deleted.
    if (is_folder(session_folder())) delete_all(session_folder());
    // Of a run that was killed when all was delivered: what comes now would be written to its place.
    for (const fs::directory_entry& entry : fs::directory_iterator(folder_ / kContent)) {
        if (entry.is_symlink() && ::unlink(entry.path().c_str()) != 0)
            throw file_error(entry.path().string(), errno);
    }
    point_session_folder(kContent);
}

bool StagingFolder::open_with(StagingFolder& delivered) {
    if (lock_.descriptor() >= 0 || delivered.lock_.descriptor() < 0 || delivered.target_ != target_)
        return false;
    // A note of what was replaced, say, would tell of this torrent then.
    std::error_code error;
    const bool over = delivered.plain_ && delivered.link_ == kDelivered && delivered.next_ == kContent;
    if (!over || delivered.has_lost_lock() || !fs::is_empty(delivered.folder_ / kContent, error))
        return false;
    // First the link: a killed run must not find this torrent's folder with a delivery that is over.
    delivered.point_session_folder(kContent);
    if (rename_to_free_name(delivered.folder_, folder_) != 0) return false;
    lock_ = std::move(delivered.lock_);
    finds_lock_ = delivered.finds_lock_;
    link_ = delivered.link_;
    next_ = delivered.next_;
    plain_ = true;
    return true;
}

fs::path StagingFolder::content(const std::string& name) const {
    return folder_ / kContent / name;
}

void StagingFolder::save_manifest(std::string_view bytes) {
    plain_ = false;
    write_file_atomically(folder_ / "manifest", bytes, Overwrite::kYes);
}
std::optional<std::string> StagingFolder::load_manifest() const {
    return read_if_there(folder_ / "manifest");
}
void StagingFolder::save_resume(std::string_view bytes) {
    if (has_lost_lock()) return;
    plain_ = false;
    write_file_atomically(folder_ / "resume", bytes, Overwrite::kYes);
}
std::optional<std::string> StagingFolder::load_resume() const {
    return read_if_there(folder_ / "resume");
}

void StagingFolder::deliver(const std::string& name, const std::vector<std::string>& files, Durable durable) {
    const fs::path place = target_ / name;
    if (!files.empty()) durable = Durable::kNow;
    // Without a note, what is found after a kill is known by its place: here or there.
    if (durable == Durable::kNow) {
        plain_ = false;
        DeliveryNote{inode_of(content(name)), files}.save(folder_ / kDelivery);
    }
    if (const int reason = rename_to_free_name(content(name), place))
        throw file_error(place.string(), reason);
    follow_delivery(name, files.empty());
    if (durable == Durable::kNow) require_stored_renames(target_);
}

void StagingFolder::deliver(const std::string& name, const std::vector<std::string>& files,
                            const UpdatePlan& plan, const std::function<void()>& renames) {
    plain_ = false;
    DeliveryNote{inode_of(content(name)), files, order_steps(plan, content(name), target_ / name)}.save(
        folder_ / kDelivery);
    renames();
    follow_delivery(name, files.empty());
}

void StagingFolder::follow_delivery(const std::string& name, bool whole) {
    if (whole) return point_session_folder(kDelivered);
    if (const int reason = serve_from(name, name)) throw file_error(content(name).string(), reason);
}

int StagingFolder::serve_from(const std::string& name, const std::string& final_name) const {
    if (has_links_) return ::symlink(("../../" + final_name).c_str(), content(name).c_str()) == 0 ? 0 : errno;
    if (name != final_name) return ENOTSUP;
    write_file_atomically(session_folder(), kDelivered, Overwrite::kYes);
    return 0;
}

bool StagingFolder::has_begun_delivery() const {
    return !plain_ && is_there(folder_ / kDelivery);
}

std::vector<std::string> StagingFolder::noted_files() const {
    return DeliveryNote::load(folder_ / kDelivery).value_or(DeliveryNote()).files;
}

bool StagingFolder::is_undelivered(const fs::path& tree, const std::string& name) const {
    const auto note = DeliveryNote::load(folder_ / kDelivery);
    // Once the staged directory is deleted, another one can get its inode number.
    return note && note->inode != 0 && inode_of(tree) == note->inode && !note->is_done(target_ / name) &&
           std::ranges::all_of(note->steps, [&](const UpdateStep& step) {
               return step.kind != UpdateStep::Kind::kIncoming ||
                      inode_of(text_below(tree, step.path)) == step.inode;
           });
}

StagingFolder::Delivery StagingFolder::finish_delivery(const std::string& name) {
    if (plain_ && link_ == kContent) return Delivery::kNone;
    const auto note = DeliveryNote::load(folder_ / kDelivery);
    const fs::path place = target_ / name;
    // Without rename flags a file has both names for a moment: see rename_to_free_name().
    if (is_same_inode(content(name), place) && fs::is_regular_file(fs::symlink_status(place)) &&
        ::unlink(content(name).c_str()) == 0 && !note)
        return Delivery::kOver;
    if (!note) return leads_to_target() && is_there(place) ? Delivery::kOver : Delivery::kNone;
    if (note->legacy && try_lock()) finish_legacy_delivery(*note, folder_, place);
    return note->is_done(place) ? Delivery::kOver : Delivery::kBegun;
}

void StagingFolder::deliver_rest(const std::string& name) const {
    for (const std::string& file : names_in(folder_ / kContent)) {
        if (file == name || fs::path(file).extension() != ".parts") continue;
        if (::rename((folder_ / kContent / file).c_str(), (target_ / file).c_str()) != 0)
            throw file_error((target_ / file).string(), errno);
    }
}

void StagingFolder::sync(const fs::path& staying, const std::function<void()>& on_progress) const {
    const std::jthread watch = watch_flush(folder_, [&] {
        progress_marker().touch();
        if (on_progress) on_progress();
    });
    flush_written(folder_ / kContent, lock_.descriptor());
    if (!staying.empty()) flush_existing(staying);
}

void StagingFolder::remove() {
    if (has_lost_lock() && !open_if_free()) return;
    ::unlink(session_folder().c_str());
    if (next_ != nullptr) ::unlink((folder_ / kNextLink).c_str());
    std::error_code error;
    // Nothing else is left of most deliveries. A walk through the folder takes five times as many system
    // calls.
    if (::rmdir((folder_ / kContent).c_str()) != 0 || !plain_) {
        for (const std::string& name : names_in(folder_))
            if (name != kDelivery && name != kLock) delete_all(folder_ / name);
        // The note goes last: after a kill in here it tells that all was delivered.
        ::unlink((folder_ / kDelivery).c_str());
    }
    // From here on a waiting process may take the directory over, with a new lock file.
    const bool unlocked = ::unlink((folder_ / kLock).c_str()) == 0;
    lock_ = FileLock();  // NFS and FUSE keep a name for a deleted file while it is open
    if (::rmdir(folder_.c_str()) == 0 || errno == ENOENT || (unlocked && is_there(folder_ / kLock))) return;
    fs::remove_all(folder_, error);
    // FUSE learns only a moment later that a file was closed.
    for (int tries = 0; error == std::errc::directory_not_empty && tries < 10; ++tries) {
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
        fs::remove_all(folder_, error);
    }
    if (error) throw file_error(folder_.string(), error.value());
}

bool StagingFolder::open_if_free() {
    if (!is_there(folder_)) return false;
    try {
        open();
        return true;
    } catch (const Error&) {
        return false;  // somebody else's, who removes it
    }
}

void StagingFolder::remove_leftovers() {
    if (open_if_free()) remove();
}

void StagingFolder::remove_if_unused() {
    std::error_code ignored;
    if (open_if_free() && fs::is_empty(folder_ / kContent, ignored)) remove();
}

bool StagingFolder::leads_to_target() const {
    if (follow_link_file(folder_ / kLinkFileName) == folder_ / kDelivered) return true;
    std::array<char, 16> to{};  // both of its targets are shorter
    const ssize_t length = ::readlink(session_folder().c_str(), to.data(), to.size());
    return length > 0 && std::string_view(to.data(), static_cast<std::size_t>(length)) == kDelivered;
}

void StagingFolder::point_session_folder(const char* to) {
    const fs::path next = folder_ / kNextLink;
    const fs::path link = session_folder();
    const auto swap = [&] { return exchange_names(next, link) == 0; };
    // A link that is made and deleted costs more than both renames of a delivery.
    if (next_ != to || !swap()) {
        int made = ::symlink(to, next.c_str());
        // A killed run may have left one.
        if (made != 0 && errno == EEXIST && ::unlink(next.c_str()) == 0) made = ::symlink(to, next.c_str());
        if (made != 0 && lacks_links(errno)) {
            has_links_ = plain_ = false;
            write_file_atomically(session_folder(), to, Overwrite::kYes);
            link_ = to;
            return;
        }
        if (made != 0) throw file_error(next.string(), errno);
        next_ = nullptr;
        if (link_ == nullptr || !swap()) {
            if (::rename(next.c_str(), link.c_str()) != 0) throw file_error(next.string(), errno);
            link_ = to;
            return;
        }
    }
    next_ = std::exchange(link_, to);
}

}  // namespace shoal::client
