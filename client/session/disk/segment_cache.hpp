#pragma once

#include <cstdint>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <utility>

#include "client/session/disk/segment.hpp"

namespace shoal::client::disk {

/// The segments that a session used last. A received piece is hashed and forwarded from here, without being
/// read back. A segment that leaves the cache lives on while a job or a socket uses it. Belongs to the
/// network thread.
class SegmentCache {
  public:
    using Owner = const void*;
    /// Holds the pieces that arrive from four peers, and the two pieces before them, at 5 MiB each.
    static constexpr std::int64_t kCapacity = 32 << 20;

    /// Returns the segment that starts at `offset`, or null.
    Segment::Pointer find(Owner owner, std::int64_t offset);
    /// Adds an empty segment, in place of any other at that offset.
    Segment::Pointer add(Owner owner, std::int64_t offset, int size);
    /// Returns an empty segment that the cache does not keep.
    Segment::Pointer allocate(std::int64_t offset, int size) {
        return std::make_shared<Segment>(memory_, offset, size);
    }
    /// Drops the segments that start in the range.
    void drop(Owner owner, std::int64_t begin = 0,
              std::int64_t end = std::numeric_limits<std::int64_t>::max());

    /// Returns whether slow disks, hashes or sockets hold much memory beyond the capacity. Callers then use
    /// single blocks and the files, so that memory stays bounded.
    [[nodiscard]] bool exhausted() const { return memory_->bytes_in_use() > kCapacity * 3 / 2; }
    /// Call this once a second. It frees the segments that were not used since the previous call.
    void expire();

  private:
    using Key = std::pair<Owner, std::int64_t>;
    struct Entry {
        Key key;
        Segment::Pointer segment;
        bool used = true;
    };

    void drop_oldest() {
        drop(entries_.back().key.first, entries_.back().key.second, entries_.back().key.second + 1);
    }

    std::shared_ptr<SegmentMemory> memory_ = std::make_shared<SegmentMemory>();
    std::list<Entry> entries_;  ///< most recently used first
    std::map<Key, std::list<Entry>::iterator> index_;
    std::int64_t bytes_ = 0;
};

}  // namespace shoal::client::disk
