#include "client/session/disk/segment.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <new>
#include <utility>

namespace shoal::client::disk {

namespace {

constexpr std::size_t kHugePage = 2U << 20;

char* map_memory(std::size_t bytes, int flags) {
    void* const memory =
        ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | flags, -1, 0);
    if (memory == MAP_FAILED) throw std::bad_alloc();
    return static_cast<char*>(memory);
}

char* map_huge_page() {
    char* const memory = map_memory(2 * kHugePage, 0);
    const std::size_t before = -reinterpret_cast<std::uintptr_t>(memory) % kHugePage;
    if (before > 0) ::munmap(memory, before);
    ::munmap(memory + before + kHugePage, kHugePage - before);
    ::madvise(memory + before, kHugePage, MADV_HUGEPAGE);
    ::madvise(memory + before, kHugePage, MADV_POPULATE_WRITE);
    return memory + before;
}

}  // namespace

// Whole segments are mapped, because the C library would keep their memory after a transfer.
char* SegmentMemory::allocate(int bytes) {
    const std::int64_t in_use = in_use_ += bytes;
    if (bytes != kSegment) return new char[static_cast<std::size_t>(bytes)];
    Lock lock(mutex_);
    if (unused_.empty()) {
        lock.unlock();
        // The network thread of a fast transfer would wait for thousands of small pages as it begins.
        const std::size_t size = in_use > static_cast<std::int64_t>(kHugePage) ? kHugePage : kSegment;
        char* const memory = size == kHugePage ? map_huge_page() : map_memory(size, MAP_POPULATE);
        lock.lock();
        for (std::size_t at = 0; at < size; at += kSegment) unused_.push_back(memory + at);
    }
    char* const buffer = unused_.back();
    unused_.pop_back();
    return buffer;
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
    return holder_of(data(offset), bytes);
}

void Segment::free_disk_buffer(char*) {
    if (--loans_ == 0) std::exchange(while_lent_, nullptr);
}

}  // namespace shoal::client::disk
