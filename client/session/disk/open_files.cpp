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

int open_for_writing(const std::string& path, std::int64_t size, mode_t permissions) {
    int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, permissions);
    if (descriptor < 0 && errno == ENOENT) {
        if (const std::error_code error = create_parents(path)) {
            errno = error.value();
            return -1;
        }
        descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, permissions);
    }
    if (descriptor < 0) return -1;
    struct stat info {};
    const bool known = ::fstat(descriptor, &info) == 0;
    // Releases share read-only files, whose mode does not stop root.
    const bool shared = known && info.st_nlink > 1 && (info.st_mode & S_IWUSR) == 0;
    // Its full length at once, with holes: readers of the parts that are there then never meet an early end.
    if (!known || shared || (info.st_size < size && ::ftruncate(descriptor, size) != 0)) {
        const int reason = shared ? EACCES : errno;
        ::close(descriptor);
        errno = reason;
        return -1;
    }
    return descriptor;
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
    struct stat info {};
    return ::fstat(descriptor_, &info) == 0 ? FileStamp::of(info).size_and_time() : FileStamp();
}

bool OpenFile::as_opened() const {
    return stamp() == opened_;
}

int OpenFile::write(std::int64_t offset, std::span<iovec> parts, std::int64_t bytes) const {
    // An ordinary write is the cheapest, but it would have to wait for the one in progress.
    if (writers_ > 0) {
        std::call_once(map_once_,
                       [this] { mapping_.emplace(descriptor_, static_cast<std::int64_t>(opened_.size)); });
        if (mapping_->write(offset, parts, bytes)) return 0;
    }
    ++writers_;
    const int reason = write_at(descriptor_, offset, parts);
    --writers_;
    return reason;
}

OpenFile::~OpenFile() {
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
    return found->second->file;
}

OpenFiles::File OpenFiles::open(Owner owner, int index, const std::string& path) {
    return remember(owner, index, ::open(path.c_str(), O_RDONLY | O_CLOEXEC), nullptr);
}

OpenFiles::File OpenFiles::create(Owner owner, int index, const std::string& path, std::int64_t size,
                                  mode_t permissions, OpenFile::OnLoss on_loss) {
    return remember(owner, index, open_for_writing(path, size, permissions), std::move(on_loss));
}

OpenFiles::File OpenFiles::remember(Owner owner, int index, int descriptor, OpenFile::OnLoss on_loss) {
    if (descriptor < 0) return nullptr;
    auto file = std::make_shared<const OpenFile>(descriptor, std::move(on_loss));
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

void OpenFiles::forget_oldest() {
    by_key_.erase(used_.back().key);
    used_.pop_back();
}

}  // namespace shoal::client::disk
