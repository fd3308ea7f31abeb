#pragma once

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <libtorrent/io_context.hpp>
#include <libtorrent/peer_request.hpp>
#include <libtorrent/units.hpp>
#include <map>
#include <memory>
#include <utility>

#include "client/session/disk/hash_job.hpp"
#include "client/session/disk/job_gate.hpp"
#include "client/session/disk/shared_content.hpp"
#include "client/session/disk/storage.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client::disk {

/// A stripe is a torrent of every `count`th piece of another one, beginning with piece `index`.
struct Stripe {
    int index = 0;
    int count = 1;
    [[nodiscard]] lt::piece_index_t to_whole(lt::piece_index_t piece) const {
        return lt::piece_index_t(static_cast<int>(piece) * count + index);
    }
};

/// Where a requested range lies in the whole torrent, and the segment in which it begins.
struct BlockPlace {
    lt::piece_index_t piece{0};
    std::int64_t offset = 0;
    int bytes = 0;
    std::int64_t segment_offset = 0;
    int segment_size = 0;
};

/// What the disk knows of a torrent. Other threads than the network thread use only `storage`, `shared` and
/// `stripe`, which change only while none of them has a job.
struct Slot {
    std::shared_ptr<Storage> storage;       ///< for a stripe, that of the whole torrent
    std::shared_ptr<SharedContent> shared;  ///< null if the torrent has no stripes and is none
    Stripe stripe;
    std::weak_ptr<void> torrent;  ///< to be kept while another thread works for it
    lt::sha1_hash info_hash;
    JobGate gate;
    std::map<lt::piece_index_t, int> writing;  ///< for each piece, the writes that have not ended
    std::multimap<lt::piece_index_t, HashJob> hashes_waiting;
    lt::storage_error failed_write;  ///< the last one
    bool deleted = false;            ///< or about to be: there is nothing left to hash

    [[nodiscard]] bool is_stripe() const { return stripe.count > 1; }
    [[nodiscard]] SharedContent::Writer writer() const {
        return is_stripe() ? SharedContent::Writer::kStripe : SharedContent::Writer::kTorrent;
    }

    [[nodiscard]] BlockPlace locate(const lt::peer_request& request) const {
        const lt::piece_index_t piece = stripe.to_whole(request.piece);
        const int start = request.start / kSegment * kSegment;
        return {piece, storage->offset_of(piece, request.start), request.length,
                storage->offset_of(piece, start), std::min(kSegment, storage->piece_size(piece) - start)};
    }

    /// Returns the error for libtorrent, to which a stripe has only one file.
    [[nodiscard]] lt::storage_error reported(lt::storage_error error) const {
        if (!error || !is_stripe()) return error;
        shared->fail();
        error.file(lt::file_index_t(0));
        return error;
    }
};
using SlotPointer = std::shared_ptr<Slot>;

/// Runs a job that has passed the slot's gate: `work` on one of `threads`, then `report` on the network
/// thread.
template <typename Result, typename Work, typename Report>
void run_job(ThreadPool& threads, lt::io_context& network, const SlotPointer& slot, Work work,
             Report report) {
    // The guard keeps the network thread's loop alive until it has heard of the end.
    threads.add([&network, slot = slot, torrent = slot->torrent.lock(), work = std::move(work),
                 report = std::move(report), guard = boost::asio::make_work_guard(network)]() mutable {
        auto result = std::make_shared<Result>();
        work(*slot->storage, *result);
        // Everything goes along: who keeps something here may be the last to let go of the torrent, and
        // that belongs to the network thread.
        boost::asio::post(network, [slot = std::move(slot), torrent = std::move(torrent), result,
                                    report = std::move(report)] {
            report(*result);
            slot->gate.finished();
        });
    });
}

}  // namespace shoal::client::disk
