#include "client/session/disk/writable_mapping.hpp"

#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace shoal::client::disk {

WritableMapping::WritableMapping(int descriptor, std::int64_t size) : size_(size) {
    struct statfs system {};
    if (::fstatfs(descriptor, &system) != 0) return;
    if (system.f_type != EXT4_SUPER_MAGIC && system.f_type != XFS_SUPER_MAGIC && system.f_type != TMPFS_MAGIC)
        return;
    void* const data =
        ::mmap(nullptr, static_cast<std::size_t>(size), PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    if (data == MAP_FAILED) return;
    data_ = static_cast<char*>(data);
    ::madvise(data_, static_cast<std::size_t>(size), MADV_HUGEPAGE);
}

WritableMapping::~WritableMapping() {
    if (data_ != nullptr) ::munmap(data_, static_cast<std::size_t>(size_));
}

bool WritableMapping::write(std::int64_t offset, std::span<const iovec> parts, std::int64_t bytes) const {
    if (data_ == nullptr || offset + bytes > size_) return false;
    static const std::int64_t kPage = ::sysconf(_SC_PAGESIZE);
    char* const pages = data_ + offset / kPage * kPage;
    const auto length = static_cast<std::size_t>(offset % kPage + bytes);
    const iovec target{data_ + offset, static_cast<std::size_t>(bytes)};
    // The kernel makes the copy, because it returns an error where memcpy would get SIGBUS.
    const bool written = ::madvise(pages, length, MADV_POPULATE_WRITE) == 0 &&
                         ::process_vm_readv(::getpid(), &target, 1, parts.data(), parts.size(), 0) == bytes;
    // The pages stay dirty in the page cache, but no longer count as this process's memory.
    ::madvise(pages, length, MADV_DONTNEED);
    return written;
}

}  // namespace shoal::client::disk
