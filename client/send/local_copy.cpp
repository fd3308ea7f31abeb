#include "client/send/local_copy.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <nlohmann/json.hpp>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/content/resume_record.hpp"
#include "client/send/content_snapshot.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

constexpr int kCopyStateFormat = 1;

std::string identity_digest(const std::string& identity) {
    return sha256_hex(identity);
}

/// A directory stays while a published release is served from a snapshot in it.
bool remove_locked_copy(const fs::path& directory) {
    std::error_code error;
    ContentSnapshot::remove_leftovers(directory / "files", [](const fs::path&) { return true; });
    if (LocalCopy::is_served(directory)) return false;
    // The lock goes last, because a waiting process then takes the directory.
    for (const char* name : {"state", "files", "lock"}) fs::remove_all(directory / name, error);
    fs::remove(directory, error);
    return true;
}

void create_sparse(LocalCopy::File& file) {
    make_directories(fs::path(file.on_disk).parent_path());
    const FileDescriptor created(
        ::open(file.on_disk.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, DEFFILEMODE));
    struct stat status {};
    if (created.get() < 0 || ::ftruncate(created.get(), static_cast<off_t>(file.listed.size)) != 0 ||
        ::fstat(created.get(), &status) != 0)
        throw file_error(file.on_disk, errno);
    file.inode = status.st_ino;
    file.modified = nanoseconds_of(status.st_mtim);
}

}  // namespace

void restore_time(const LocalCopy::File& file) {
    const std::array<timespec, 2> times{{{0, UTIME_OMIT}, timespec_of(file.modified)}};
    if (::utimensat(AT_FDCWD, file.on_disk.c_str(), times.data(), 0) != 0)
        throw file_error(file.on_disk, errno);
}

LocalCopy::LocalCopy(fs::path directory, std::shared_ptr<const sources::ContentSource> source,
                     manifest::Walk listing, const std::function<void()>& wait)
    : directory_(std::move(directory)),
      source_(std::move(source)),
      content_(directory_ / "files" / source_->name()),
      links_(std::move(listing.tree_entries)) {
    for (manifest::WalkedFile& file : listing.files) {
        std::string on_disk = listing.single_file ? content_ : content_ / file.path;
        files_.push_back({std::move(file), std::move(on_disk)});
    }
    for (;; wait()) {
        if (!fs::is_directory(fs::symlink_status(directory_))) make_private_directory(directory_);
        require_trusted(directory_);
        lock_ = FileLock(directory_ / "lock", S_IRUSR | S_IWUSR, O_NOFOLLOW);
        if (lock_.state() != FileLock::State::kBusy && lock_.is_at(directory_ / "lock")) break;
    }
    try {
        load_state();
    } catch (const std::exception&) {
        // Without a valid record, a file is downloaded again.
    }
}

LocalCopy::~LocalCopy() {
    const bool empty =
        laid_out_ ? missing_bytes() == total_bytes() : ::access((directory_ / "state").c_str(), F_OK) != 0;
    if (!discarded_ && !empty) return;
    remove_locked_copy(directory_);
    // On NFS and FUSE, a deleted file keeps a hidden name while it is open.
    lock_ = FileLock();
    ::rmdir(directory_.c_str());
}

bool LocalCopy::try_remove(const fs::path& directory) {
    const FileLock lock(
        FileDescriptor(::open((directory / "lock").c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC)));
    const bool unused =
        lock.state() == FileLock::State::kHeld || lock.state() == FileLock::State::kUnsupported;
    return unused && lock.is_at(directory / "lock") && remove_locked_copy(directory);
}

bool LocalCopy::is_served(const fs::path& directory) {
    return std::ranges::any_of(names_in(directory / "files"), [&](const std::string& name) {
        return ContentSnapshot::is_folder(directory / "files" / name);
    });
}

void LocalCopy::load_state() {
    const auto state = nlohmann::json::from_cbor(read_file(directory_ / "state", std::size_t{1} << 30));
    if (state.at("format") != kCopyStateFormat || state.at("source") != identity_digest(source_->identity()))
        return;
    const nlohmann::json& records = state.at("files");
    for (File& file : files_) {
        const auto record = records.find(file.listed.path);
        if (record == records.end() || file.listed.version.empty() || record->at(0) != file.listed.version)
            continue;
        const auto modified = record->at(2).get<std::int64_t>();
        const Progress stored{record->at(3).get<std::uint64_t>(), record->at(4).get<bool>()};
        const auto stamp = stamp_of(file.on_disk);
        if (!stamp || stamp->size != file.listed.size || record->at(1) != stamp->inode ||
            stored.bytes > stamp->size ||
            (stored.verified ? stamp->modified_ns != modified : stored.bytes == 0))
            continue;
        file.inode = stamp->inode;
        file.modified = modified;
        file.stored = stored;
    }
}

void LocalCopy::save_state() const {
    nlohmann::json state{{"format", kCopyStateFormat}, {"source", identity_digest(source_->identity())}};
    for (const File& file : files_)
        state["files"][file.listed.path] = {file.listed.version, file.inode, file.modified, file.stored.bytes,
                                            file.stored.verified};
    std::string bytes;
    nlohmann::json::to_cbor(state, bytes);
    write_file_atomically(directory_ / "state", bytes, Overwrite::kYes);
}

std::uint64_t LocalCopy::total_bytes() const {
    std::uint64_t bytes = 0;
    for (const File& file : files_) bytes += file.listed.size;
    return bytes;
}

std::uint64_t LocalCopy::missing_bytes() const {
    std::uint64_t bytes = total_bytes();
    for (const File& file : files_) bytes -= file.stored.bytes;
    return bytes;
}

std::vector<fs::path> LocalCopy::outdated_paths() const {
    std::map<std::string, std::string> wanted;  // with the text of a link
    for (const File& file : files_)
        if (file.inode != 0) wanted.emplace(file.on_disk, "");
    for (const manifest::TreeEntry& link : links_) wanted[content_ / link.path] = link.link;
    std::vector<fs::path> outdated;
    if (!is_there(content_)) return outdated;
    for (std::vector<fs::path> pending{content_}; !pending.empty();) {
        const fs::path path = std::move(pending.back());
        pending.pop_back();
        const std::string prefix = path / "";
        const fs::file_status status = fs::symlink_status(path);
        const std::string text = fs::is_symlink(status) ? fs::read_symlink(path) : fs::path();
        const auto below = wanted.lower_bound(prefix);
        if (fs::is_directory(status) && below != wanted.end() && below->first.starts_with(prefix))
            pending.insert(pending.end(), fs::directory_iterator(path), fs::directory_iterator());
        else if (!wanted.contains(path) || wanted.at(path) != text)
            outdated.push_back(path);
    }
    return outdated;
}

bool LocalCopy::is_current() const {
    return std::ranges::all_of(files_, [](const File& file) { return file.stored.verified; }) &&
           std::ranges::all_of(links_, [this](const auto& link) { return is_there(content_ / link.path); }) &&
           outdated_paths().empty();
}

void LocalCopy::lay_out() {
    laid_out_ = true;
    ::futimens(lock_.descriptor(), nullptr);  // the time of the last use
    if (is_current()) return;
    save_state();  // first, because a new file may get the inode of an outdated one
    for (const fs::path& path : outdated_paths()) delete_recursively(path);
    for (File& file : files_) {
        if (file.inode == 0) create_sparse(file);
        if (!file.stored.verified) restore_time(file);
    }
    for (const manifest::TreeEntry& link : links_) {
        const fs::path path = content_ / link.path;
        make_directories(path.parent_path());
        if (::symlink(link.link.c_str(), path.c_str()) != 0 && errno != EEXIST)
            throw file_error(path.string(), errno);
    }
}

void LocalCopy::store(const std::vector<Progress>& progress) {
    std::vector<std::size_t> changed;
    for (std::size_t i = 0; i < files_.size(); ++i)
        if (progress[i].bytes != files_[i].stored.bytes || progress[i].verified != files_[i].stored.verified)
            changed.push_back(i);
    if (changed.empty()) return;
    const bool flushed =
        changed.size() > kMaxSeparateFlushes && FileSystemSync(lock_.descriptor()).stored_all();
    for (const std::size_t i : changed) {
        if (!flushed && progress[i].bytes > 0) sync_each_file(files_[i].on_disk, DamagedFile::kDelete);
        files_[i].stored = progress[i];
    }
    save_state();
}

void LocalCopy::distrust() {
    for (File& file : files_) {
        file.stored.verified = false;
        if (source_->digest(file.listed).hex.empty()) file = {file.listed, file.on_disk};
    }
}

void LocalCopy::move_to(const fs::path& place, bool replace) {
    if (replace) {
        if (::rename(content_.c_str(), place.c_str()) != 0) throw file_error(place.string(), errno);
    } else if (const int reason = rename_to_free_name(content_, place)) {
        throw file_error(place.string(), reason);
    }
    discarded_ = true;
    require_stored_renames(place.parent_path());
}

}  // namespace shoal::client
