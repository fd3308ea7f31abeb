#include "client/receive/staging/staging_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <fstream>
#include <mutex>
#include <set>
#include <sstream>
#include <system_error>
#include <thread>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/hard_links.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/staging/flush_watch.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "client/receive/update/repair.hpp"
#include "client/receive/update/tree_update.hpp"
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
constexpr const char* kReplaced = "replaced";  // by an update, or a delivery that could not swap
constexpr const char* kUpdate = "update";
constexpr std::size_t kHashDigits = 16;  // 64 bits: two torrents of one folder do not meet by chance

bool is_folder(const fs::path& path) {
    struct stat info {};
    return ::lstat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode);
}

/// FAT and exFAT report EPERM, and FUSE and SMB one of the others.
bool lacks_links(int reason) {
    return reason == EPERM || reason == ENOSYS || reason == ENOTSUP || reason == EIO;
}

/// Like make_directories, but not through links: what is below `root` stays below it.
void make_folders_below(const fs::path& root, const fs::path& relative) {
    fs::path folder = root;
    for (const fs::path& element : relative) {
        folder /= element;
        if (!make_real_directory(folder)) {
            throw Error(ExitCode::kFileSystem, folder.string(), "already exists and is not a directory",
                        "move it away, or choose another directory");
        }
    }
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

void StagingFolder::deliver(const std::string& name, OldContent old, Durable durable) {
    if (is_there(target_ / name)) durable = Durable::kNow;
    // Where nothing can be replaced, what is found after a kill is known by its place: here or there.
    if (durable == Durable::kNow || old != OldContent::kRefuse) note_delivery(name, {}, old, durable);
    rename_into_place(content(name), target_ / name, old);
    point_session_folder(kDelivered);
    if (durable == Durable::kNow) require_stored_renames(target_);
}

UpdatePaths StagingFolder::update_paths(const std::string& name) const {
    const fs::path scratch = folder_ / kUpdate;
    return {content(name),         target_ / name,    content(name), folder_ / kReplaced,
            scratch / "stand-ins", scratch / "aside", scratch};
}

void StagingFolder::update(const std::string& name, const UpdatePlan& plan) {
    const OldContent old = plan.keeps_old ? OldContent::kKeep : OldContent::kRemove;
    const UpdatePaths paths = update_paths(name);
    // An earlier update may have been neither finished nor undone.
    for (const fs::path& left : {paths.old, paths.aside})
        if (plan.keeps_old && is_there(left)) keep(left, paths.live);
    for (const fs::path& left : {paths.old, paths.scratch}) delete_all(left);
    note_delivery(name, {}, old);
    TreeUpdate(paths, plan, [] {}).run(true);
    point_session_folder(kDelivered);
    for (const std::string& path : plan.merged) require_stored_renames(path_below(paths.live, path));
    require_stored_renames(target_);
    finish_update(name, old);
    // Deleting a link to a delivered file sets its ctime, which must happen before that is recorded.
    unlink_files(content(name));
}

void StagingFolder::keep_stray_files(const std::string& name) const {
    const UpdatePaths paths = update_paths(name);
    for (const fs::path& left : {paths.stand_ins, paths.aside})
        if (is_there(left))
            log::warning("moved aside what was written during an update",
                         {{"to", move_to_extra(left, paths.live).string()}});
}

void StagingFolder::finish_update(const std::string& name, OldContent old) {
    // Once the note has the final inode, this directory would be taken for the old version.
    if (old == OldContent::kKeep) delete_all(content(name));
    note_delivery(name, {}, old, Durable::kNow, {""});
    if (old != OldContent::kKeep || !is_there(folder_ / kReplaced)) return;
    const WritableDirectory writable(folder_ / kReplaced);
    keep(folder_ / kReplaced, target_ / name);
    require_stored_renames(target_);
}

void StagingFolder::deliver_files(const std::string& name, const std::vector<std::string>& files,
                                  OldContent old, const UnchangedFiles& unchanged,
                                  const std::function<void()>& before_renames) {
    const fs::path from = content(name);
    const fs::path to = target_ / name;
    UpdatePlan::Paths staying;
    for (const std::string& file : files)
        if (unchanged.contains(file) && can_stay(from, to, file, unchanged)) staying.insert(file);
    const bool one_by_one = is_folder(to);
    if (one_by_one) {
        for (const std::string& file : files) {
            make_folders_below(to, fs::path(file).parent_path());
            if (!staying.contains(file)) adopt_access(from, to, {file});
        }
        if (before_renames) before_renames();
    }
    note_delivery(name, files, old, Durable::kNow, staying);
    if (one_by_one) {
        for (const std::string& file : files)
            if (!staying.contains(file)) rename_into_place(from / file, to / file, old);
    } else {
        rename_into_place(from, to, old);
    }
    // What is left is empty folders, or what was replaced.
    delete_all(from);
    if (const int reason = serve_from(name, name)) throw file_error(from.string(), reason);
    std::set<fs::path> directories{target_};
    for (const std::string& file : files)
        for (fs::path above = (to / file).parent_path(); directories.insert(above).second;)
            above = above.parent_path();
    for (const fs::path& directory : directories) require_stored_renames(directory);
}

int StagingFolder::serve_from(const std::string& name, const std::string& final_name) const {
    if (has_links_) return ::symlink(("../../" + final_name).c_str(), content(name).c_str()) == 0 ? 0 : errno;
    if (name != final_name) return ENOTSUP;
    write_file_atomically(session_folder(), kDelivered, Overwrite::kYes);
    return 0;
}

void StagingFolder::rename_into_place(const fs::path& from, const fs::path& to, OldContent old) const {
    if (old == OldContent::kRefuse || !is_there(to)) {
        if (const int reason = rename_to_free_name(from, to)) throw file_error(to.string(), reason);
        return;
    }
    // Swapped rather than removed first: there is never a moment without either.
    int reason = exchange_names(from, to);
    if (reason == 0 && old == OldContent::kKeep) keep(from, to);
    if (reason == ENOTSUP && old == OldContent::kKeep) {
        // Not by way of the hidden folder, which the run after a kill would delete with all that is in it.
        const fs::path kept = keep(to, to);
        reason = rename_to_free_name(from, to);
        if (reason != 0) move_to_free_name(kept, to);
    } else if (reason == ENOTSUP) {
        reason = replace_in_steps(from, to, folder_ / kReplaced);
    }
    if (reason != 0) throw file_error(to.string(), reason);
}

fs::path StagingFolder::keep(const fs::path& replaced, const fs::path& place) const {
    return move_to_numbered_name(replaced, place.string() + ".old");
}

/// "INODE OLD" of the content, then a line "INODE PATH" for each file that is delivered alone.
struct StagingFolder::Note {
    std::uint64_t inode = 0;
    OldContent old = OldContent::kRefuse;
    std::vector<std::pair<std::uint64_t, std::string>> files;
};

void StagingFolder::note_delivery(const std::string& name, const std::vector<std::string>& files,
                                  OldContent old, Durable durable, const UpdatePlan::Paths& staying) {
    plain_ = false;
    const auto final_inode = [&](const std::string& path) {
        return inode_of(text_below(staying.contains(path) ? target_ / name : content(name), path));
    };
    std::string note = fmt::format("{} {}", final_inode(""), static_cast<int>(old));
    for (const std::string& file : files) note += fmt::format("\n{} {}", final_inode(file), file);
    if (durable == Durable::kNow) return write_file_atomically(folder_ / kDelivery, note, Overwrite::kYes);
    const fs::path next = folder_ / "delivery.next";
    std::ofstream file(next);
    file << note;
    file.close();
    if (!file) throw file_error(next.string(), errno);
    if (::rename(next.c_str(), (folder_ / kDelivery).c_str()) != 0) throw file_error(next.string(), errno);
}

std::optional<StagingFolder::Note> StagingFolder::read_note() const {
    const auto text = read_if_there(folder_ / kDelivery);
    if (!text) return std::nullopt;
    std::istringstream lines(*text);
    Note note;
    int old = 0;
    lines >> note.inode >> old;
    if (old >= static_cast<int>(OldContent::kRefuse) && old <= static_cast<int>(OldContent::kKeep))
        note.old = static_cast<OldContent>(old);
    std::string rest;
    std::getline(lines, rest);
    std::uint64_t inode = 0;
    while (lines >> inode && lines.get() == ' ' && std::getline(lines, rest))
        note.files.emplace_back(inode, rest);
    return note;
}

bool StagingFolder::has_begun_delivery() const {
    return !plain_ && is_there(folder_ / kDelivery);
}

std::vector<std::string> StagingFolder::noted_files() const {
    std::vector<std::string> files;
    const auto note = read_note();
    for (std::size_t i = 0; note && i < note->files.size(); ++i) files.push_back(note->files[i].second);
    return files;
}

StagingFolder::Delivery StagingFolder::finish_delivery(const std::string& name) {
    if (plain_ && link_ == kContent) return Delivery::kNone;
    const auto note = read_note();
    const fs::path place = target_ / name;
    // Without rename flags a file has both names for a moment: see rename_to_free_name().
    if (is_same_inode(content(name), place) && fs::is_regular_file(fs::symlink_status(place)) &&
        ::unlink(content(name).c_str()) == 0 && !note)
        return Delivery::kOver;
    if (!note) return leads_to_target() && is_there(place) ? Delivery::kOver : Delivery::kNone;
    if (note->inode != 0 && inode_of(place) == note->inode) {
        if (note->old == OldContent::kKeep) {
            for (const fs::path& replaced : {content(name), folder_ / kReplaced})
                if (is_there(replaced) && !fs::is_symlink(replaced)) keep(replaced, place);
        }
        return Delivery::kOver;
    }
    if (!note->files.empty()) return finish_files(name, *note);
    try {
        if (!is_there(folder_ / kUpdate) || !try_lock() || !TreeUpdate::resume(update_paths(name), [] {}))
            return Delivery::kBegun;
        finish_update(name, note->old);
    } catch (const Error& error) {
        log::warning("cannot finish an interrupted update", {{"why", error.what()}});
        return Delivery::kBegun;
    }
    return Delivery::kOver;
}

StagingFolder::Delivery StagingFolder::finish_files(const std::string& name, const Note& note) {
    const fs::path to = target_ / name;
    const auto delivered = [&](const auto& file) {
        return file.first != 0 && inode_of(to / file.second) == file.first;
    };
    const fs::path link = content(name);
    // The link is made when all of them are in their places.
    if (fs::is_symlink(link))
        return std::all_of(note.files.begin(), note.files.end(), delivered) ? Delivery::kOver
                                                                            : Delivery::kBegun;
    try {
        open();  // nobody else is at it
        for (const auto& file : note.files) {
            const fs::path from = link / file.second;
            const fs::path place = to / file.second;
            if (!delivered(file)) {
                if (file.first == 0 || inode_of(from) != file.first) return Delivery::kBegun;
                make_folders_below(to, fs::path(file.second).parent_path());
                rename_into_place(from, place, note.old);
            } else if (note.old == OldContent::kKeep) {
                for (const fs::path& replaced : {from, folder_ / kReplaced})
                    if (is_there(replaced)) keep(replaced, place);
            }
        }
        sync_folder(to);
    } catch (const Error&) {
        return Delivery::kBegun;
    }
    return Delivery::kOver;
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
        for (const char* tree : {kContent, kReplaced, kUpdate}) delete_all(folder_ / tree);
        // A failure is reported below.
        for (const std::string& name : names_in(folder_))
            if (name != kDelivery && name != kLock) fs::remove_all(folder_ / name, error);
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
