#include "client/session/disk/open_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <limits>
#include <system_error>

namespace shoal::client::disk {
namespace {

int open_for_writing(const WriteTarget& target) {
    const char* const path = target.path.c_str();
    const int flags = O_RDWR | O_CLOEXEC | (target.written ? O_NOFOLLOW : 0);
    // A new file would have zeros in place of the pieces that the session counts.
    if (target.written && target.written->expected(target.number).value_or(FileStamp()).size > 0)
        return ::open(path, flags);
    const int descriptor = ::open(path, flags | O_CREAT, target.permissions);
    if (descriptor >= 0 || errno != ENOENT) return descriptor;
    // Only its owner may create a staging directory, because it has a lock and may have to be private.
    if (target.written && ::access(target.root.c_str(), F_OK) != 0) return -1;
    if (const std::error_code error = create_parents(target.path)) {
        errno = error.value();
        return -1;
    }
    return ::open(path, flags | O_CREAT, target.permissions);
}

}  // namespace

std::span<iovec> consume(std::span<iovec> parts, std::int64_t bytes) {
    while (bytes > 0) {
        iovec& part = parts.front();
        const auto size = std::min(bytes, static_cast<std::int64_t>(part.iov_len));
        part.iov_base = static_cast<char*>(part.iov_base) + size;
        part.iov_len -= static_cast<std::size_t>(size);
        bytes -= size;
        if (part.iov_len == 0) parts = parts.subspan(1);
    }
    return parts;
}

int write_at(int descriptor, std::int64_t offset, std::span<iovec> parts) {
    int reason = 0;
    while (!parts.empty() && reason == 0) {
        const ssize_t put = ::pwritev(descriptor, parts.data(),
                                      static_cast<int>(std::min<std::size_t>(parts.size(), IOV_MAX)), offset);
        if (put > 0) {
            parts = consume(parts, put);
            offset += put;
        } else if (put == 0 || errno != EINTR) {
            reason = put == 0 ? ENOSPC : errno;
        }
    }
    return reason;
}

std::error_code create_parents(const std::string& path) {
    std::error_code error;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
    return error;
}

OpenFile::OpenFile(int descriptor, OnLoss on_loss)
    : descriptor_(descriptor), on_loss_(std::move(on_loss)), opened_(stamp()) {}

FileStamp OpenFile::stamp() const {
    return stamp_of_open_file(descriptor_).value_or(FileStamp()).size_and_time();
}

bool OpenFile::as_opened() const {
    return stamp() == opened_;
}

int OpenFile::prepare(const WriteTarget& target) {
    constexpr std::int64_t kMinWatchedBytes = 1 << 20;  // a smaller file is written within a moment
    struct stat info {};
    if (::fstat(descriptor_, &info) != 0) return errno;
    // Releases share read-only files, whose mode does not stop root.
    if (info.st_nlink > 1 && (info.st_mode & S_IWUSR) == 0) return EACCES;
    if (target.written) {
        recorder_.emplace(target.written, target.number, descriptor_);
        if (target.size >= kMinWatchedBytes || target.written->is_remote()) recorder_->watch(target.path);
    }
    if (info.st_size >= target.size) return 0;
    // Its full length at once, with holes: readers of the parts that are there then never meet an early end.
    opened_.size = static_cast<std::uint64_t>(target.size);
    return modify([&] { return ::ftruncate(descriptor_, target.size) == 0 ? 0 : errno; });
}

int OpenFile::modify(const std::function<int()>& operation) const {
    return recorder_ ? recorder_->write(operation) : operation();
}

int OpenFile::write(std::int64_t offset, std::span<iovec> parts, std::int64_t bytes) const {
    return modify([&] {
        // An ordinary write is the cheapest, but it would have to wait for the one in progress.
        if (writers_ > 0) {
            std::call_once(map_once_, [this] {
                mapping_.emplace(descriptor_, static_cast<std::int64_t>(opened_.size));
            });
            if (mapping_->write(offset, parts, bytes)) return 0;
        }
        ++writers_;
        const int reason = write_at(descriptor_, offset, parts);
        --writers_;
        return reason;
    });
}

OpenFile::~OpenFile() {
    recorder_.reset();
    if (::close(descriptor_) != 0 && on_loss_) on_loss_(errno);
}

void OpenFiles::limit(std::size_t count) {
    const Lock lock(mutex_);
    limit_ = count;
    while (used_.size() > limit_) forget_oldest();
}

OpenFiles::File OpenFiles::find(Owner owner, int index, bool for_writing) {
    const Lock lock(mutex_);
    const auto found = by_key_.find({owner, index});
    if (found == by_key_.end()) return nullptr;
    if (for_writing && !found->second->file->writable()) return nullptr;
    used_.splice(used_.begin(), used_, found->second);
    found->second->was_used = true;
    return found->second->file;
}

OpenFiles::File OpenFiles::open(Owner owner, int index, const std::string& path) {
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    return descriptor < 0 ? nullptr : remember(owner, index, std::make_shared<OpenFile>(descriptor, nullptr));
}

OpenFiles::File OpenFiles::create(Owner owner, int index, const WriteTarget& target,
                                  OpenFile::OnLoss on_loss) {
    const int descriptor = open_for_writing(target);
    if (descriptor < 0) return nullptr;
    auto file = std::make_shared<OpenFile>(descriptor, std::move(on_loss));
    const int reason = file->prepare(target);
    if (reason == 0) return remember(owner, index, file);
    file.reset();
    errno = reason;
    return nullptr;
}

OpenFiles::File OpenFiles::remember(Owner owner, int index, const File& file) {
    const Lock lock(mutex_);
    const Key key{owner, index};
    if (const auto found = by_key_.find(key); found != by_key_.end()) {
        // Another thread was as quick: a writable one serves everybody.
        if (found->second->file->writable()) return found->second->file;
        used_.erase(found->second);
        by_key_.erase(found);
    }
    used_.push_front({key, file});
    by_key_[key] = used_.begin();
    if (used_.size() > limit_) forget_oldest();
    return file;
}

void OpenFiles::close_all(Owner owner) {
    const Lock lock(mutex_);
    auto entry = by_key_.lower_bound({owner, std::numeric_limits<int>::min()});
    while (entry != by_key_.end() && entry->first.first == owner) {
        used_.erase(entry->second);
        entry = by_key_.erase(entry);
    }
}

void OpenFiles::close_idle() {
    const Lock lock(mutex_);
    while (used_.size() > kKeptIdle && !used_.back().was_used) forget_oldest();
    for (Entry& entry : used_) entry.was_used = false;
}

bool OpenFiles::has_many() {
    const Lock lock(mutex_);
    return used_.size() > kKeptIdle;
}

void OpenFiles::forget_oldest() {
    by_key_.erase(used_.back().key);
    used_.pop_back();
}

}  // namespace shoal::client::disk
