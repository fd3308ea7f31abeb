#include "client/mirror/cache/piece_feed.hpp"

#include "common/base/log.hpp"

namespace shoal::mirror {

PieceFeed::PieceFeed(BlobId id, std::shared_ptr<BlobFile> file,
                     std::shared_ptr<client::PieceChecksums> checksums, const CacheContext& context)
    : id_(std::move(id)),
      file_(std::move(file)),
      checksums_(std::move(checksums)),
      counters_(context.counters),
      wake_(context.wake) {}

bool PieceFeed::is_missing(std::uint32_t piece) {
    const Lock lock(mutex_);
    return piece < id_.pieces() && !unwritten_.contains(piece) && !file_->is_stored(piece);
}

std::optional<std::uint32_t> PieceFeed::next_requested() {
    const Lock lock(mutex_);
    return file_->next_requested(unwritten_);
}

void PieceFeed::fetch(const RemoteBlob& remote, const sources::Stopped& stopped) {
    try {
        for (const std::uint32_t start : {next_requested().value_or(0), 0U})
            for (std::uint32_t first = start, end = start; first < id_.pieces() && !stopped();
                 first = ++end) {
                while (is_missing(end)) ++end;
                fetch_range(remote, first, end, stopped);
            }
    } catch (const std::exception& failure) {
        if (stopped()) return;
        log::warning("cannot download a blob from the upstream",
                     {{"digest", id_.digest}, {"why", failure.what()}});
        file_->abandon();
    }
}

void PieceFeed::fetch_range(const RemoteBlob& remote, std::uint32_t first, std::uint32_t end,
                            const sources::Stopped& stopped) {
    Piece piece{first};
    TimePoint began = FetchPause::Clock::now();
    const auto collect = [&](std::string_view bytes) {
        received_ += bytes.size();
        while (!bytes.empty()) {
            const std::size_t size = id_.offset_of(piece.index + 1) - id_.offset_of(piece.index);
            const std::string_view part = bytes.substr(0, size - piece.bytes.size());
            piece.bytes.reserve(size);
            piece.bytes.insert(piece.bytes.end(), part.begin(), part.end());
            bytes.remove_prefix(part.size());
            if (piece.bytes.size() < size) return;
            push(std::exchange(piece, Piece{piece.index + 1}), stopped);
            wait_for_smaller_blobs(began, stopped);
            began = FetchPause::Clock::now();
        }
    };
    remote.download(id_.offset_of(first), id_.offset_of(end), *counters_, collect, stopped);
}

void PieceFeed::push(Piece piece, const sources::Stopped& stopped) {
    constexpr std::uint64_t kMaxUnwrittenBytes = 12 << 20;
    checksums_->expect_bytes(piece.index, {piece.bytes.data(), piece.bytes.size()});
    Lock lock(mutex_);
    constexpr int kMaxDuplicates = 4;
    duplicates_in_a_row_ = file_->is_stored(piece.index) ? duplicates_in_a_row_ + 1 : 0;
    if (duplicates_in_a_row_ == kMaxDuplicates) restart_ = true;
    if (duplicates_in_a_row_ > 0 || !unwritten_.insert(piece.index).second) return;
    // A new request to the upstream wastes what is on its way, so it must save more than that.
    constexpr std::uint64_t kMaxDetour = 16 << 20;
    if (const auto next = file_->next_requested(unwritten_))
        if (*next < piece.index || (*next - piece.index) * id_.piece_size() > kMaxDetour) restart_ = true;
    ready_.push_back(std::move(piece));
    wake_->signal();
    while (unwritten_.size() * id_.piece_size() >= kMaxUnwrittenBytes && !stopped())
        stored_.wait_for(lock, std::chrono::milliseconds(100));
}

void PieceFeed::yield_to(std::uint64_t size, std::weak_ptr<const BlobFile> other, TimePoint now) {
    auto has_ended = [other = std::move(other)] {
        const auto file = other.lock();
        return !file || file->progress().state != BlobFile::State::kHashing;
    };
    const Lock lock(mutex_);
    pause_.add(size, id_.size - id_.offset_of(file_->first_missing()), std::move(has_ended), now);
}

void PieceFeed::wait_for_smaller_blobs(TimePoint began, const sources::Stopped& stopped) {
    // One piece a second keeps the lease and the connection, and no peer takes this host for frozen.
    constexpr std::chrono::seconds kMaxPause{1};
    TimePoint now = FetchPause::Clock::now();
    Lock lock(mutex_);
    pause_.count(id_.piece_size(), now - began);
    for (; now < began + kMaxPause && pause_.applies(now) && !stopped(); now = FetchPause::Clock::now())
        stored_.wait_for(lock, std::chrono::milliseconds(10));
}

std::vector<PieceFeed::Piece> PieceFeed::take() {
    const Lock lock(mutex_);
    return std::exchange(ready_, {});
}

void PieceFeed::on_hashed(std::uint32_t piece, bool accepted) {
    const Lock lock(mutex_);
    const bool is_own = unwritten_.erase(piece) > 0;
    if (!accepted && is_own) restart_ = true;
    if (accepted && !is_own && !file_->is_stored(piece))
        counters_->peer_bytes += id_.offset_of(piece + 1) - id_.offset_of(piece);
    if (accepted) file_->set_stored(piece);
    stored_.notify_all();
    wake_->signal();
}

}  // namespace shoal::mirror
