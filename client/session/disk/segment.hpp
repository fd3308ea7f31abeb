#pragma once

#include <atomic>
#include <cstdint>
#include <libtorrent/disk_buffer_holder.hpp>
#include <memory>
#include <span>
#include <vector>

#include "client/session/disk/libtorrent_versions.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client::disk {

inline constexpr int kBlock = 16 << 10;  ///< the unit that peers request (BEP 3)
/// One system call reads this much, and it still fits a core's second-level cache.
inline constexpr int kSegment = 16 * kBlock;

/// Memory for segments. It reuses the buffer that was released last, which is probably still in the
/// processor's cache. For any thread.
class SegmentMemory {
  public:
    SegmentMemory() = default;
    SegmentMemory(const SegmentMemory&) = delete;
    SegmentMemory& operator=(const SegmentMemory&) = delete;
    ~SegmentMemory() { trim(); }

    /// Throws std::bad_alloc.
    char* allocate(int bytes);
    void release(char* buffer, int bytes);
    /// Returns the unused buffers to the system.
    void trim();
    [[nodiscard]] std::int64_t bytes_in_use() const { return in_use_; }

  private:
    std::atomic<std::int64_t> in_use_ = 0;
    Mutex mutex_;
    std::vector<char*> unused_ SHOAL_GUARDED_BY(mutex_);
};

/// Up to kSegment adjacent bytes of one piece in memory, either received from peers or read from the files.
/// A block never changes once it is present, so the writer, the hashing threads and the sockets all use it
/// without a copy or a lock. Only the network thread may call the other functions than data(). Offsets count
/// from the start of the torrent.
class Segment final : public BufferLender, public std::enable_shared_from_this<Segment> {
  public:
    using Pointer = std::shared_ptr<Segment>;

    Segment(std::shared_ptr<SegmentMemory> memory, std::int64_t offset, int size)
        : memory_(std::move(memory)), offset_(offset), size_(size), data_(memory_->allocate(size)) {}
    Segment(const Segment&) = delete;
    Segment& operator=(const Segment&) = delete;
    ~Segment() { memory_->release(data_, size_); }

    [[nodiscard]] std::int64_t offset() const { return offset_; }
    [[nodiscard]] int size() const { return size_; }
    [[nodiscard]] char* data(std::int64_t offset) const { return data_ + (offset - offset_); }

    /// Returns whether all of these bytes are present.
    [[nodiscard]] bool has(std::int64_t offset, int bytes) const;
    /// Returns whether these bytes are exactly one block that is still absent.
    [[nodiscard]] bool lacks_block(std::int64_t offset, int bytes) const;
    void receive(std::int64_t offset, std::span<const char> block);
    /// Records that all of it was read from the files.
    void set_loaded() { present_ = blocks(offset_, size_); }

    /// Hands present bytes to libtorrent. The segment lives until libtorrent has released them.
    lt::disk_buffer_holder lend(std::int64_t offset, int bytes);
    void free_disk_buffer(char* buffer) override;

    /// Its bytes come from the files, not from peers.
    bool from_files = false;
    /// A hash has used it. Any later hash of the piece is meant to check the files.
    bool hashed = false;

  private:
    /// Returns one bit for each block that the range touches.
    [[nodiscard]] std::uint32_t blocks(std::int64_t offset, int bytes) const;

    const std::shared_ptr<SegmentMemory> memory_;
    const std::int64_t offset_;
    const int size_;
    char* const data_;
    std::uint32_t present_ = 0;
    int loans_ = 0;
    Pointer while_lent_;
};

}  // namespace shoal::client::disk
