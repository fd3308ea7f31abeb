#include "client/session/disk/segment_cache.hpp"

namespace shoal::client::disk {

Segment::Pointer SegmentCache::find(Owner owner, std::int64_t offset) {
    // Blocks come in order, so most calls want the same segment as the call before.
    if (entries_.empty() || entries_.front().key != Key(owner, offset)) {
        const auto found = index_.find({owner, offset});
        if (found == index_.end()) return nullptr;
        entries_.splice(entries_.begin(), entries_, found->second);
    }
    entries_.front().used = true;
    return entries_.front().segment;
}

Segment::Pointer SegmentCache::add(Owner owner, std::int64_t offset, int size) {
    drop(owner, offset, offset + 1);
    while (bytes_ + size > kCapacity) drop_oldest();
    entries_.push_front({{owner, offset}, allocate(offset, size)});
    index_.emplace(entries_.front().key, entries_.begin());
    bytes_ += size;
    return entries_.front().segment;
}

void SegmentCache::drop(Owner owner, std::int64_t begin, std::int64_t end) {
    auto entry = index_.lower_bound({owner, begin});
    while (entry != index_.end() && entry->first < Key(owner, end)) {
        bytes_ -= entry->second->segment->size();
        entries_.erase(entry->second);
        entry = index_.erase(entry);
    }
}

void SegmentCache::expire() {
    while (!entries_.empty() && !entries_.back().used) drop_oldest();
    for (Entry& entry : entries_) entry.used = false;
    if (entries_.empty()) memory_->trim();
}

}  // namespace shoal::client::disk
