#include "client/swarm/written_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

struct OpenStatus {
    FileStamp stamp;  ///< all zeros after an error
    bool has_name = false;
};

/// On NFS this waits until the server has all writes.
OpenStatus current_status(int descriptor) {
    struct stat status {};
    if (::fstat(descriptor, &status) != 0) return {};
    return {FileStamp::of(status), status.st_nlink > 0};
}

/// Does not contact a file server.
OpenStatus cached_status(int descriptor) {
    struct statx status {};
    if (::statx(descriptor, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_BASIC_STATS, &status) != 0)
        return current_status(descriptor);
    const auto time = [](const statx_timestamp& one) { return nanoseconds_of({one.tv_sec, one.tv_nsec}); };
    return {{status.stx_size, status.stx_ino, time(status.stx_mtime), time(status.stx_ctime)},
            status.stx_nlink > 0};
}

}  // namespace

bool WrittenFiles::has_open_files() const {
    const Lock lock(mutex_);
    return open_files_ > 0;
}

bool WrittenFiles::saw_change() const {
    const Lock lock(mutex_);
    return std::ranges::any_of(entries_.begin(), entries_.end() - 1, &Entry::changed);
}

WrittenFiles::Entry& WrittenFiles::watched_entry(std::size_t file) {
    Entry& entry = entries_.at(file);
    if (const auto watch = watches_.find(file); watch != watches_.end() && watch->second->saw_writer())
        entry.changed = true;
    return entry;
}

bool WrittenFiles::matches(std::size_t file, const Stamp& present) const {
    const Entry& entry = entries_.at(file);
    if (!entry.stamp || !present) return entry.stamp == present;
    if (entry.writes > 0) return present->inode == entry.stamp->inode && present->size >= entry.stamp->size;
    return file == parts_file_ ? present->is_same_version(*entry.stamp) : present == entry.stamp;
}

WrittenFiles::Stamp WrittenFiles::expected(std::size_t file) {
    const Lock lock(mutex_);
    const Entry& entry = watched_entry(file);
    return entry.changed ? FileStamp{entry.stamp.value_or(FileStamp()).size, 0, -1, -1} : entry.stamp;
}

bool WrittenFiles::is_unchanged(std::size_t file, const std::function<Stamp()>& present) {
    // The first call needs no lock, so that many files can be compared in parallel. A write may overtake it.
    const Stamp first = present();
    const Lock lock(mutex_);
    return !watched_entry(file).changed && (matches(file, first) || matches(file, present()));
}

bool WrittenFiles::is_unchanged(std::size_t file, int descriptor) {
    const Lock lock(mutex_);
    const Entry& entry = watched_entry(file);
    OpenStatus present = cached_status(descriptor);
    if (!present.has_name && entry.stamp) present.stamp.changed_ns = entry.stamp->changed_ns;
    return !entry.changed && matches(file, present.stamp);
}

void WrittenFiles::reset(std::size_t file, const Stamp& stamp) {
    const Lock lock(mutex_);
    Entry& entry = watched_entry(file);
    entry.stamp = stamp;
    entry.changed = false;
}

void WrittenFiles::mark_changed(std::size_t file) {
    const Lock lock(mutex_);
    entries_.at(file).changed = true;
}

WrittenFiles::Writer::Writer(std::shared_ptr<WrittenFiles> files, std::size_t file, int descriptor)
    : files_(std::move(files)),
      file_(file),
      descriptor_(descriptor),
      had_name_(current_status(descriptor).has_name) {
    WrittenFiles& all = *files_;
    const Lock lock(all.mutex_);
    Entry& entry = all.entries_.at(file_);
    const FileStamp present = cached_status(descriptor_).stamp;
    if (entry.stamp ? !all.matches(file_, present) : present.size > 0) entry.changed = true;
    if (!entry.stamp) entry.stamp = present;
    // After a move to another file system, the download continues in a copy.
    entry.stamp->inode = present.inode;
    ++all.open_files_;
    if (all.remote_) ++entry.writes;
}

WrittenFiles::Writer::~Writer() {
    WrittenFiles& all = *files_;
    if (all.remote_) {
        current_status(descriptor_);  // updates the cached status
        end_write();
    }
    const Lock lock(all.mutex_);
    all.watched_entry(file_);
    all.watches_.erase(file_);
    --all.open_files_;
}

void WrittenFiles::Writer::watch(const std::string& path) {
    auto added = std::make_unique<WriterWatch>(path);
    WrittenFiles& all = *files_;
    const Lock lock(all.mutex_);
    all.watches_.try_emplace(file_, std::move(added));
}

int WrittenFiles::Writer::write(const std::function<int()>& write) const {
    if (!begin_write()) return ESTALE;
    const int reason = write();
    end_write();
    return reason;
}

bool WrittenFiles::Writer::begin_write() const {
    WrittenFiles& all = *files_;
    const Lock lock(all.mutex_);
    Entry& entry = all.entries_[file_];
    const OpenStatus present = cached_status(descriptor_);
    if (!entry.stamp || (had_name_ && !present.has_name)) return false;
    if (!all.matches(file_, present.stamp)) entry.changed = true;
    // A file server may report a size that is out of date.
    if (present.stamp.size < entry.stamp->size && !all.remote_) return false;
    ++entry.writes;
    return true;
}

void WrittenFiles::Writer::end_write() const {
    WrittenFiles& all = *files_;
    const Lock lock(all.mutex_);
    Entry& entry = all.entries_[file_];
    const FileStamp present = cached_status(descriptor_).stamp;
    if (all.matches(file_, present))
        entry.stamp = present;
    else if (entry.stamp)
        entry.changed = true;
    --entry.writes;
}

}  // namespace shoal::client
