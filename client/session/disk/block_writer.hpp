#pragma once

#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <libtorrent/disk_observer.hpp>
#include <libtorrent/io_context.hpp>
#include <memory>
#include <vector>

#include "client/session/disk/segment_cache.hpp"
#include "client/session/disk/slot.hpp"
#include "common/metrics/histogram.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client::disk {

/// Copies received blocks into the cache, and writes them in batches on its own thread: adjacent blocks with
/// one call. Belongs to the network thread.
class BlockWriter {
  public:
    using Handler = std::function<void(const lt::storage_error&)>;
    using PieceWritten = std::function<void(Slot&, lt::piece_index_t)>;

    /// Adjacent blocks of one segment.
    struct Write {
        SlotPointer slot;
        lt::piece_index_t piece{0};
        Segment::Pointer segment;
        std::int64_t offset = 0;  ///< in the torrent
        int bytes = 0;
        std::vector<Handler> handlers;  ///< one for each block
        lt::storage_error error;
    };

    /// @param times    counts each call that writes; must outlive the writer
    /// @param written  is called when no write of a piece is left
    BlockWriter(lt::io_context& network, SegmentCache& cache, metrics::Histogram& times,
                PieceWritten written);
    BlockWriter(const BlockWriter&) = delete;
    BlockWriter& operator=(const BlockWriter&) = delete;

    /// Sets how many bytes may wait for the disk.
    void limit(std::int64_t bytes) { limit_ = bytes; }

    /// Calls `handler` when the block is in its file, or has failed.
    /// @return true if too much waits. `observer` is then notified when half of the limit is free.
    bool write(const SlotPointer& slot, const BlockPlace& place, const char* data,
               const std::shared_ptr<lt::disk_observer>& observer, Handler handler);
    /// Does not wait for more blocks. Their piece is complete, or somebody waits for them.
    void write_gathered();

  private:
    Segment::Pointer segment_for(const Slot& slot, const BlockPlace& place);
    void gather(Write write);
    /// Starts the gathered writes, except those whose segment is still being received.
    void write_whole_segments();
    void finish(std::vector<Write>& writes);
    /// Confirms a block of a piece that another session has verified.
    void skip(Handler handler);

    lt::io_context& network_;
    SegmentCache& cache_;
    metrics::Histogram& times_;
    const PieceWritten written_;

    std::vector<Write> gathered_;
    std::vector<Handler> skipped_;
    std::int64_t gathered_bytes_ = 0;
    std::int64_t waiting_bytes_ = 0;
    std::int64_t limit_ = 0;
    bool timer_runs_ = false;
    boost::asio::steady_timer timer_;
    std::vector<std::weak_ptr<lt::disk_observer>> held_back_;

    ThreadPool thread_{1, "writer"};  // one, so that a block written twice ends up as its newer self
};

}  // namespace shoal::client::disk
