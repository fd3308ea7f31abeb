#include "client/session/disk/segment.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

namespace shoal::client::disk {

// Whole segments are mapped, because the C library would keep their memory after a transfer.
char* SegmentMemory::allocate(int bytes) {
    in_use_ += bytes;
    if (bytes != kSegment) return new char[static_cast<std::size_t>(bytes)];
    {
        const Lock lock(mutex_);
        if (!unused_.empty()) {
            char* const buffer = unused_.back();
            unused_.pop_back();
            return buffer;
        }
    }
    void* const buffer =
        ::mmap(nullptr, kSegment, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    if (buffer == MAP_FAILED) throw std::bad_alloc();
    return static_cast<char*>(buffer);
}

void SegmentMemory::release(char* buffer, int bytes) {
    in_use_ -= bytes;
    if (bytes != kSegment) return delete[] buffer;
    const Lock lock(mutex_);
    unused_.push_back(buffer);
}

void SegmentMemory::trim() {
    const Lock lock(mutex_);
    for (char* const buffer : std::exchange(unused_, {})) ::munmap(buffer, kSegment);
}

std::uint32_t Segment::blocks(std::int64_t offset, int bytes) const {
    const auto first = (offset - offset_) / kBlock;
    const auto end = (offset - offset_ + bytes + kBlock - 1) / kBlock;
    return (1U << end) - (1U << first);
}

bool Segment::has(std::int64_t offset, int bytes) const {
    return offset + bytes <= offset_ + size_ && (blocks(offset, bytes) & ~present_) == 0;
}

bool Segment::lacks_block(std::int64_t offset, int bytes) const {
    const std::int64_t start = offset - offset_;
    return !from_files && start % kBlock == 0 && bytes == std::min<std::int64_t>(kBlock, size_ - start) &&
           (blocks(offset, bytes) & present_) == 0;
}

void Segment::receive(std::int64_t offset, std::span<const char> block) {
    std::memcpy(data(offset), block.data(), block.size());
    present_ |= blocks(offset, static_cast<int>(block.size()));
}

lt::disk_buffer_holder Segment::lend(std::int64_t offset, int bytes) {
    if (loans_++ == 0) while_lent_ = shared_from_this();
    return {*this, data(offset), bytes};
}

void Segment::free_disk_buffer(char*) {
    if (--loans_ == 0) std::exchange(while_lent_, nullptr);
}

}  // namespace shoal::client::disk
