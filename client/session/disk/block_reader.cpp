#include "client/session/disk/block_reader.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace shoal::client::disk {
namespace {

bool load(Storage& storage, const Segment& segment, Storage::Wait wait, lt::storage_error& error) {
    const std::span<char> out(segment.data(segment.offset()), static_cast<std::size_t>(segment.size()));
    if (const auto& read = storage.draft().read) {
        const Buffered result =
            read(static_cast<std::uint64_t>(segment.offset()), out, wait == Storage::Wait::kYes);
        if (result != Buffered::kUseFiles) return result == Buffered::kCopied;
    }
    return storage.read(segment.offset(), out, wait, error) == Storage::Done::kYes &&
           storage.untouched(segment.offset(), segment.size(), wait, error);
}

}  // namespace

bool BlockReader::read(const SlotPointer& slot, const BlockPlace& place, Handler handler) {
    const bool in_one_segment = place.offset + place.bytes <= place.segment_offset + place.segment_size;
    const bool cacheable = in_one_segment && slot->gate.open();
    Segment::Pointer segment = cacheable ? cache_.find(slot.get(), place.segment_offset) : nullptr;
    if (segment && segment->has(place.offset, place.bytes)) {
        answer(*slot, *segment, {place, std::move(handler)});
        return false;
    }
    if (const auto loading = loading_.find(segment.get()); loading != loading_.end()) {
        loading->second.push_back({place, std::move(handler)});
        return false;
    }

    const bool unwritten = slot->writing.contains(place.piece);
    const bool whole = cacheable && !segment && !unwritten && !cache_.exhausted();
    segment = whole ? cache_.add(slot.get(), place.segment_offset, place.segment_size)
                    : cache_.allocate(place.offset, place.bytes);
    segment->from_files = true;
    lt::storage_error repeated_on_thread;
    if (slot->gate.open() && !unwritten &&
        load(*slot->storage, *segment, Storage::Wait::kNo, repeated_on_thread)) {
        segment->set_loaded();
        answer(*slot, *segment, {place, std::move(handler)});
        return false;
    }
    loading_[segment.get()].push_back({place, std::move(handler)});
    auto start = [this, slot, segment] { load_on_thread(slot, segment); };
    if (unwritten) {
        slot->gate.exclusive(std::move(start));
    } else {
        slot->gate.shared(std::move(start));
    }
    return unwritten;
}

void BlockReader::load_on_thread(const SlotPointer& slot, const Segment::Pointer& segment) {
    run_job<lt::storage_error>(
        threads_, network_, slot,
        [&segment = *segment](Storage& storage, lt::storage_error& error) {
            load(storage, segment, Storage::Wait::kYes, error);
        },
        [this, slot, segment](const lt::storage_error& error) {
            std::vector<Read> reads = std::move(loading_.extract(segment.get()).mapped());
            if (error) {
                cache_.drop(slot.get(), segment->offset(), segment->offset() + 1);
            } else {
                segment->set_loaded();
            }
            for (const Read& read : reads)
                read.handler(segment->lend(read.place.offset, read.place.bytes), slot->reported(error));
        });
}

void BlockReader::answer(const Slot& slot, Segment& segment, Read read) {
    if (answers_.empty()) {
        boost::asio::post(network_, [this] {
            for (Answer& answer : std::exchange(answers_, {})) answer.handler(std::move(answer.block), {});
        });
        answers_.reserve(2 * kSegment / kBlock);
    }
    answers_.push_back({std::move(read.handler), segment.lend(read.place.offset, read.place.bytes)});
    // Peers read in order. Reusing this memory at once is faster than cycling through the whole cache.
    if (segment.from_files &&
        read.place.offset + read.place.bytes == read.place.segment_offset + read.place.segment_size)
        cache_.drop(&slot, segment.offset(), segment.offset() + 1);
}

}  // namespace shoal::client::disk
