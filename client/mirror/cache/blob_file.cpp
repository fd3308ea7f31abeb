#include "client/mirror/cache/blob_file.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "client/mirror/cache/range_check.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/text/hex.hpp"

namespace shoal::mirror {

BlobFile::BlobFile(BlobId id, FileDescriptor file, Start start, SentPrefixes& sent, bool remote)
    : id_(std::move(id)),
      file_(std::move(file)),
      written_(std::make_shared<client::WrittenFiles>(1, remote)),
      stored_(id_.pieces(), start != Start::kEmpty),
      first_missing_(start == Start::kEmpty ? 0 : id_.pieces()) {
    if (!id_.is_segment()) verifier_.emplace(id_, sent);
    written_->reset(0, stamp_of_open_file(file_.get()));
    if (start == Start::kVerified) progress_ = {State::kVerified, id_.size};
}

void BlobFile::set_stored(std::uint32_t piece) {
    const Lock lock(mutex_);
    stored_.at(piece) = true;
    if (piece == first_missing_ || !requests_.empty()) changed_.notify_all();
    while (first_missing_ < stored_.size() && stored_[first_missing_]) ++first_missing_;
}

bool BlobFile::is_stored(std::uint32_t piece) const {
    const Lock lock(mutex_);
    return stored_.at(piece);
}

std::uint32_t BlobFile::first_missing() const {
    const Lock lock(mutex_);
    return first_missing_;
}

std::shared_ptr<void> BlobFile::request(std::uint32_t first, std::uint32_t end) {
    Lock lock(mutex_);
    const auto entry = requests_.emplace(first, end);
    lock.unlock();
    return {nullptr, [this, entry](void*) {
                const Lock again(mutex_);
                requests_.erase(entry);
            }};
}

std::optional<std::uint32_t> BlobFile::next_requested(const std::set<std::uint32_t>& arrived) const {
    const Lock lock(mutex_);
    for (const auto& [first, end] : requests_)
        for (std::uint32_t piece = std::max(first, first_missing_); piece < end; ++piece)
            if (!stored_[piece] && !arrived.contains(piece)) return piece;
    return std::nullopt;
}

std::optional<bool> BlobFile::await_piece(std::uint32_t piece,
                                          std::chrono::steady_clock::time_point deadline) {
    Lock lock(mutex_);
    while (!stored_.at(piece) && !abandoned_ && progress_.state == State::kHashing)
        if (!changed_.wait_until(lock, deadline)) return std::nullopt;
    return bool{stored_[piece]};
}

void BlobFile::check_pieces(client::PieceChecksums& checksums) {
    std::string bytes;
    for (std::uint32_t piece = 0; piece < id_.pieces(); ++piece) {
        if (progress().state != State::kHashing) return;
        if (!read_intact_piece(file_.get(), id_, piece, checksums, bytes).empty()) set_stored(piece);
    }
    damaged_ = first_missing() < id_.pieces();
}

std::uint64_t BlobFile::await_bytes(std::uint64_t position) {
    Lock lock(mutex_);
    progress_.hashed = position;
    changed_.notify_all();
    while (!abandoned_ && id_.offset_of(first_missing_) == position) changed_.wait(lock);
    return abandoned_ ? 0 : id_.offset_of(first_missing_) - position;
}

BlobFile::State BlobFile::hash_all() {
    // A segment has no digest, so only its pieces are awaited.
    const bool has_digest = verifier_.has_value();
    std::vector<char> buffer(has_digest ? std::min<std::uint64_t>(id_.size, 1 << 20) : 0);
    for (std::uint64_t position = 0, count = 0; position < id_.size; position += count) {
        count = await_bytes(position);
        if (count == 0) return State::kAbandoned;
        if (has_digest) {
            const ssize_t got =
                ::pread(file_.get(), buffer.data(), std::min<std::uint64_t>(count, buffer.size()),
                        static_cast<off_t>(position));
            if (got <= 0) throw file_error(id_.file_name(), got < 0 ? errno : ENODATA);
            count = static_cast<std::uint64_t>(got);
        }
        if (!is_unchanged())
            throw Error(ExitCode::kMismatch, id_.file_name(), "was changed by another program");
        if (verifier_) verifier_->update({buffer.data(), count});
    }
    return !verifier_ || verifier_->finish() ? State::kVerified : State::kMismatch;
}

BlobFile::State BlobFile::verify(const std::function<void(State)>& on_end) {
    State state = State::kAbandoned;
    try {
        state = hash_all();
    } catch (const std::exception& failure) {
        log::error("cannot read the mirror's cache", {{"why", failure.what()}});
    }
    on_end(state);
    const Lock lock(mutex_);
    progress_.state = state;
    if (verifier_) progress_.hashed = verifier_->position();
    changed_.notify_all();
    return state;
}

void BlobFile::abandon() {
    const Lock lock(mutex_);
    abandoned_ = true;
    changed_.notify_all();
}

BlobFile::Progress BlobFile::progress() const {
    const Lock lock(mutex_);
    return progress_;
}

BlobFile::Progress BlobFile::wait(std::uint64_t hashed, std::chrono::steady_clock::time_point deadline) {
    Lock lock(mutex_);
    while (progress_.state == State::kHashing && progress_.hashed <= hashed)
        if (!changed_.wait_until(lock, deadline)) break;
    return progress_;
}

}  // namespace shoal::mirror
