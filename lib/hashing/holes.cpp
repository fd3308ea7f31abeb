#include "hashing/holes.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "hashing/content.hpp"

namespace shoal::hashing {
namespace {

/// Other files are spared the search, which is a request to the server on a network file system.
bool has_fewer_blocks_than_bytes(const struct stat& status) {
    constexpr off_t kStatBlock = 512;
    return S_ISREG(status.st_mode) && status.st_blocks * kStatBlock < status.st_size;
}

}  // namespace

bool is_hole(int descriptor, std::uint64_t offset, std::uint64_t bytes) {
    const auto end = static_cast<off_t>(offset + bytes);
    struct stat status {};
    if (::fstat(descriptor, &status) != 0 || status.st_size < end || !has_fewer_blocks_than_bytes(status))
        return false;
    const off_t data = ::lseek(descriptor, static_cast<off_t>(offset), SEEK_DATA);
    return data < 0 ? errno == ENXIO : data >= end;
}

bool HoleFinder::is_hole(std::uint64_t offset, std::uint64_t bytes) {
    for (const std::uint64_t end = offset + bytes; offset < end;) {
        const std::size_t file = content_.file_at(offset);
        const std::uint64_t part = std::min(end, content_.offset(file + 1)) - offset;
        if (!content_.files()[file].pad) {
            open(file);
            if (sparse_.get() < 0 || !is_in_hole(offset - content_.offset(file), part)) return false;
        }
        offset += part;
    }
    return true;
}

bool HoleFinder::is_in_hole(std::uint64_t offset, std::uint64_t bytes) {
    if (offset >= data_begin_ && offset < data_end_) return false;
    if (hashing::is_hole(sparse_.get(), offset, bytes)) return true;
    data_begin_ = offset;
    data_end_ = static_cast<std::uint64_t>(
        std::max<off_t>(0, ::lseek(sparse_.get(), static_cast<off_t>(offset), SEEK_HOLE)));
    return false;
}

bool HoleFinder::is_missing(std::uint64_t offset, std::uint64_t bytes) {
    const std::size_t file = content_.file_at(offset);
    if (content_.files()[file].pad || offset + bytes > content_.offset(file + 1)) return false;
    open(file);
    return missing_;
}

void HoleFinder::open(std::size_t file) {
    if (file_ == file) return;
    file_ = file;
    sparse_.close();
    missing_ = false;
    data_end_ = 0;
    const ContentFile& wanted = content_.files()[file];
    if (wanted.size < kMinSparseFile) return;
    struct stat status {};
    if (::stat(wanted.path.c_str(), &status) != 0) {
        missing_ = errno == ENOENT;
    } else if (has_fewer_blocks_than_bytes(status) &&
               static_cast<std::uint64_t>(status.st_size) == wanted.size) {
        sparse_ = FileDescriptor(::open(wanted.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    }
}

}  // namespace shoal::hashing
