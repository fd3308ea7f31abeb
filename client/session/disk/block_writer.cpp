#include "client/session/disk/block_writer.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <iterator>
#include <utility>

namespace shoal::client::disk {
namespace {

using namespace std::chrono_literals;
using Write = BlockWriter::Write;

constexpr std::int64_t kGatherBytes = 1 << 20;
constexpr auto kGatherTime = 20ms;

/// On the writing thread.
void write_out(std::vector<Write>& writes, metrics::Histogram& times) {
    // Within a piece the order of arrival stays, so that the newer copy of a block is written last.
    std::stable_sort(writes.begin(), writes.end(), [](const Write& a, const Write& b) {
        return std::pair(a.slot.get(), a.piece) < std::pair(b.slot.get(), b.piece);
    });
    std::vector<iovec> parts;
    for (auto first = writes.begin(); first != writes.end();) {
        const Slot& slot = *first->slot;
        parts.clear();
        std::int64_t end = first->offset;
        auto last = first;
        for (; last != writes.end() && last->slot == first->slot && last->offset == end; ++last) {
            if (slot.shared && last->piece != first->piece) break;
            parts.push_back({last->segment->data(last->offset), static_cast<std::size_t>(last->bytes)});
            end += last->bytes;
        }
        lt::storage_error error;
        const auto write = [&] {
            const auto start = std::chrono::steady_clock::now();
            slot.storage->write(first->offset, parts, end - first->offset, error);
            times.count(std::chrono::steady_clock::now() - start);
        };
        if (!slot.shared) {
            write();
        } else if (!slot.shared->write(first->piece, slot.writer(), write)) {
            error.ec = boost::asio::error::operation_aborted;
        }
        for (; first != last; ++first) first->error = error;
    }
}

}  // namespace

BlockWriter::BlockWriter(lt::io_context& network, SegmentCache& cache, metrics::Histogram& times,
                         PieceWritten written)
    : network_(network), cache_(cache), times_(times), written_(std::move(written)), timer_(network) {}

bool BlockWriter::write(const SlotPointer& slot, const BlockPlace& place, const char* data,
                        const std::shared_ptr<lt::disk_observer>& observer, Handler handler) {
    if (slot->shared && slot->shared->verified(place.piece)) {
        skip(std::move(handler));
        return false;
    }
    Segment::Pointer segment = segment_for(*slot, place);
    segment->receive(place.offset, {data, static_cast<std::size_t>(place.bytes)});
    waiting_bytes_ += place.bytes;

    Write* const last = gathered_.empty() ? nullptr : &gathered_.back();
    if (last != nullptr && last->segment == segment && last->offset + last->bytes == place.offset) {
        last->bytes += place.bytes;
        last->handlers.push_back(std::move(handler));
        gathered_bytes_ += place.bytes;
    } else {
        Write write{slot, place.piece, std::move(segment), place.offset, place.bytes, {}, {}};
        write.handlers.reserve(static_cast<std::size_t>(write.segment->size() / kBlock));
        write.handlers.push_back(std::move(handler));
        if (slot->gate.try_shared()) {
            gather(std::move(write));
        } else {
            slot->gate.shared([this, write = std::move(write), stale = place.segment_offset] {
                cache_.drop(write.slot.get(), stale, stale + 1);
                gather(write);
            });
        }
    }
    if (gathered_bytes_ >= kGatherBytes) write_whole_segments();
    if (waiting_bytes_ <= limit_) return false;
    held_back_.push_back(observer);
    return true;
}

Segment::Pointer BlockWriter::segment_for(const Slot& slot, const BlockPlace& place) {
    if (!slot.gate.open()) return cache_.allocate(place.offset, place.bytes);
    Segment::Pointer segment = cache_.find(&slot, place.segment_offset);
    if (segment && segment->lacks_block(place.offset, place.bytes)) return segment;
    if (!cache_.exhausted()) {
        segment = cache_.add(&slot, place.segment_offset, place.segment_size);
        if (segment->lacks_block(place.offset, place.bytes)) return segment;
    }
    cache_.drop(&slot, place.segment_offset, place.offset + place.bytes);
    return cache_.allocate(place.offset, place.bytes);
}

void BlockWriter::gather(Write write) {
    ++write.slot->writing[write.piece];
    gathered_bytes_ += write.bytes;
    gathered_.push_back(std::move(write));
    if (std::exchange(timer_runs_, true)) return;
    timer_.expires_after(kGatherTime);
    timer_.async_wait([this](const boost::system::error_code&) {
        timer_runs_ = false;
        write_gathered();
    });
}

void BlockWriter::write_whole_segments() {
    // The file system has to zero the rest of a large page that is written in part.
    const auto growing =
        std::stable_partition(gathered_.begin(), gathered_.end(), [this](const Write& write) {
            const Segment& segment = *write.segment;
            return segment.has(segment.offset(), segment.size()) ||
                   cache_.find(write.slot.get(), segment.offset()) != write.segment;
        });
    std::vector<Write> kept(std::make_move_iterator(growing), std::make_move_iterator(gathered_.end()));
    gathered_.erase(growing, gathered_.end());
    write_gathered();
    gathered_ = std::move(kept);
}

void BlockWriter::write_gathered() {
    gathered_bytes_ = 0;
    if (gathered_.empty()) return;
    // The guard keeps the network thread's loop alive until it has heard of the end.
    thread_.add([this, writes = std::make_shared<std::vector<Write>>(std::exchange(gathered_, {})),
                 guard = boost::asio::make_work_guard(network_)]() mutable {
        write_out(*writes, times_);
        // None is kept here: their handlers hold peers, which only the network thread may let go of.
        boost::asio::post(network_, [this, writes = std::move(writes)] { finish(*writes); });
    });
}

void BlockWriter::finish(std::vector<Write>& writes) {
    for (Write& write : writes) {
        Slot& slot = *write.slot;
        waiting_bytes_ -= write.bytes;
        // A hash must not succeed from memory with bytes that the file lacks.
        if (write.error) cache_.drop(&slot, write.segment->offset(), write.segment->offset() + 1);
        if (write.error && write.error.ec != boost::asio::error::operation_aborted)
            slot.failed_write = write.error;
        if (const auto count = slot.writing.find(write.piece); --count->second == 0) {
            slot.writing.erase(count);
            written_(slot, write.piece);
        }
        const lt::storage_error error = slot.reported(write.error);
        for (const Handler& handler : write.handlers) handler(error);
        slot.gate.finished();
    }
    if (waiting_bytes_ > limit_ / 2) return;
    for (const auto& observer : std::exchange(held_back_, {})) {
        if (const auto alive = observer.lock()) alive->on_disk();
    }
}

void BlockWriter::skip(Handler handler) {
    if (skipped_.empty()) {
        boost::asio::post(network_, [this] {
            for (const Handler& skipped : std::exchange(skipped_, {})) skipped({});
        });
    }
    skipped_.push_back(std::move(handler));
}

}  // namespace shoal::client::disk
