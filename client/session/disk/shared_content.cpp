#include "client/session/disk/shared_content.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <utility>

namespace shoal::client::disk {

SharedContent::SharedContent(std::shared_ptr<Storage> storage, std::shared_ptr<const lt::torrent_info> info,
                             const lt::typed_bitfield<lt::piece_index_t>& have)
    : storage_(std::move(storage)), info_(std::move(info)), states_(index(info_->end_piece())) {
    for (const lt::piece_index_t piece : have.range())
        if (have[piece]) states_[index(piece)] = kVerified;
}

bool SharedContent::write(lt::piece_index_t piece, Writer writer, const std::function<void()>& write) {
    const Lock lock(locks_[index(piece) % locks_.size()]);
    if (closed_ && writer == Writer::kStripe) return false;
    if (verified(piece)) return true;
    states_[index(piece)] |= static_cast<std::uint8_t>(writer);
    write();
    return true;
}

void SharedContent::conclude(HashJob& job, Writer writer) {
    const Lock lock(locks_[index(job.piece) % locks_.size()]);
    const lt::sha1_hash expected = info_->hash_for_piece(job.piece);
    if (verified(job.piece)) {
        job.segments.clear();
        job.digest = expected;
        job.error = {};
        return;
    }
    const auto other =
        static_cast<std::uint8_t>(writer == Writer::kTorrent ? Writer::kStripe : Writer::kTorrent);
    if (state(job.piece) & other) {
        const bool in_memory = std::ssize(job.segments) * kSegment >= job.v1_bytes &&
                               std::ranges::count(job.segments, nullptr) == 0;
        job.error = {};
        if (in_memory && job.digest == expected) {
            // A hash of the files could fail because of the other writer, and an honest peer would be banned.
            std::vector<iovec> parts;
            for (const Segment::Pointer& segment : job.segments)
                parts.push_back(
                    {segment->data(segment->offset()), static_cast<std::size_t>(segment->size())});
            if (writer == Writer::kStripe && closed_) job.error.ec = boost::asio::error::operation_aborted;
            if (!job.error) storage_->write(job.offset, parts, job.v1_bytes, job.error);
        } else {
            job.segments.clear();
            hash_side_by_side({&job, 1});
        }
    }
    if (!job.error && job.digest == expected) states_[index(job.piece)] |= kVerified;
}

void SharedContent::wait_for_writes() {
    for (Mutex& mutex : locks_) const Lock wait(mutex);
}

}  // namespace shoal::client::disk
