#pragma once

#include <functional>
#include <libtorrent/disk_buffer_holder.hpp>
#include <libtorrent/io_context.hpp>
#include <map>
#include <vector>

#include "client/session/disk/segment_cache.hpp"
#include "client/session/disk/slot.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client::disk {

/// Answers requests for blocks from the cache, or else reads the block's whole segment. A read from the page
/// cache happens on the network thread (RWF_NOWAIT), and any other on a file thread. Belongs to the network
/// thread.
///
/// It reads instead of mapping the file, because it must check that the file is unchanged after the bytes
/// were copied, and because encryption would crash on the mapping of a truncated file.
class BlockReader {
  public:
    using Handler = std::function<void(lt::disk_buffer_holder, const lt::storage_error&)>;

    BlockReader(lt::io_context& network, SegmentCache& cache, ThreadPool& threads)
        : network_(network), cache_(cache), threads_(threads) {}

    /// Never calls `handler` before it returns.
    /// @return whether the read waits for writes, which the caller should then start
    bool read(const SlotPointer& slot, const BlockPlace& place, Handler handler);

  private:
    struct Read {
        BlockPlace place;
        Handler handler;
    };
    struct Answer {
        Handler handler;
        lt::disk_buffer_holder block;
    };

    void load_on_thread(const SlotPointer& slot, const Segment::Pointer& segment);
    void answer(const Slot& slot, Segment& segment, Read read);

    lt::io_context& network_;
    SegmentCache& cache_;
    ThreadPool& threads_;
    std::map<const Segment*, std::vector<Read>> loading_;  ///< with the reads that wait for each
    std::vector<Answer> answers_;                          ///< one posted function delivers them all
};

}  // namespace shoal::client::disk
