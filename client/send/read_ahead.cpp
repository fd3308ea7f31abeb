#include "client/send/read_ahead.hpp"

#include <algorithm>
#include <cstring>
#include <thread>
#include <utility>

#include "common/base/error.hpp"
#include "hashing/holes.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/lane_hasher.hpp"
#include "hashing/memory_share.hpp"

namespace shoal::client {
namespace {

/// For each piece that waits to be sent, two more are kept that were sent.
constexpr std::size_t kKeptPerPieceAhead = 3;

hashing::Sha1Digest sha1_of_piece(const std::vector<std::byte>& bytes) {
    hashing::Sha1Digest digest{};
    const hashing::Message message{bytes.data(), bytes.size()};
    hashing::hash_messages(hashing::KernelChoice::measured(hashing::Algorithm::kSha1).best(1), {&message, 1},
                           digest.data());
    return digest;
}

}  // namespace

ReadAhead::ReadAhead(hashing::Content content, const hashing::HashOptions& options, std::size_t limit)
    : content_(std::move(content)),
      options_(options),
      max_ahead_(std::clamp<std::size_t>(limit / options.piece_size, 1,
                                         hashing::pieces_in_memory(options.piece_size, kKeptPerPieceAhead))),
      states_((content_.size() + options.piece_size - 1) / options.piece_size) {
    hashes_.sha1.resize(states_.size());
    for (std::size_t piece = 0; piece < options.skipped.size(); ++piece) {
        if (!options.skipped[piece]) continue;
        states_[piece] = State::kHashed;
        ++hashed_;
    }
    constexpr std::size_t kSamples = 16;
    hashing::ContentReader reader(content_, policy_);
    for (std::size_t sample = 0; sample < kSamples && !policy_.cold; ++sample) {
        std::byte unused{};
        reader.seek(sample * states_.size() / kSamples * options.piece_size);
        reader.read(&unused, 1);
    }
}

void ReadAhead::follow(Arrived arrived) {
    arrived_ = std::move(arrived);
    policy_.cold = true;
}

void ReadAhead::await_arrival(std::uint64_t begin, std::uint64_t end) {
    for (std::size_t index = content_.file_at(begin); content_.offset(index) < end; ++index) {
        const hashing::ContentFile& file = content_.files()[index];
        while (!file.pad && !arrived_(file.path, std::min(file.size, end - content_.offset(index)))) {
            const Lock lock(mutex_);
            if (failure_) std::rethrow_exception(failure_);
        }
    }
}

hashing::PieceHashes ReadAhead::hash(const hashing::HashProgress& progress) {
    if (!policy_.cold) return hashing::hash_pieces(content_, options_, progress);
    std::vector<std::jthread> readers(std::min<std::size_t>(
        std::clamp(hashing::default_threads(), 4U, 8U), hashing::pieces_in_memory(options_.piece_size, 2)));
    try {
        for (std::jthread& reader : readers) reader = std::jthread([this] { read_in_order(); });
        Lock lock(mutex_);
        while (hashed_ < states_.size()) {
            if (failure_) std::rethrow_exception(failure_);
            if (!progress(hashed_ * options_.piece_size))
                throw Error(ExitCode::kInterrupted, "hashing", "interrupted");
            changed_.wait_for(lock, std::chrono::milliseconds(100));
        }
        return hashes_;
    } catch (...) {
        fail(std::current_exception());
        throw;
    }
}

void ReadAhead::read_in_order() {
    Lock lock(mutex_);
    while (next_ < states_.size() && !failure_) {
        if (states_[next_] != State::kUnread) {
            ++next_;
        } else if (!finishing_ && ahead_.size() + reading_ >= max_ahead_) {
            changed_.wait(lock);
        } else {
            const std::size_t piece = next_;
            states_[piece] = State::kReading;
            ++reading_;
            lock.unlock();
            load(piece, false);
            lock.lock();
        }
    }
}

void ReadAhead::load(std::size_t piece, bool requested) try {
    const std::uint64_t offset = piece * options_.piece_size;
    const std::uint64_t size = std::min<std::uint64_t>(options_.piece_size, content_.size() - offset);
    if (arrived_) await_arrival(offset, offset + size);
    Bytes bytes;
    if (arrived_ || !hashing::HoleFinder(content_).is_hole(offset, size)) {
        bytes = unused_buffer();
        bytes->resize(size);
        hashing::ContentReader reader(content_, policy_);
        reader.seek(offset);
        reader.read(bytes->data(), size);
    }
    const hashing::Sha1Digest digest = bytes ? sha1_of_piece(*bytes) : zero_digests_.sha1(size);
    if (options_.on_hashed) options_.on_hashed(piece, digest);

    const Lock lock(mutex_);
    hashes_.sha1[piece] = digest;
    states_[piece] = State::kHashed;
    --reading_;
    ++hashed_;
    if (bytes && (requested || !finishing_ || ahead_.size() < max_ahead_))
        ahead_[piece] = bytes;
    else if (bytes)
        spare_.push_back(bytes);
    changed_.notify_all();
} catch (...) {
    fail(std::current_exception());
}

Buffered ReadAhead::read(std::uint64_t offset, std::span<char> out, bool wait) {
    if (!policy_.cold) return Buffered::kUseFiles;
    const std::size_t piece = offset / options_.piece_size;
    const std::size_t start = offset % options_.piece_size;
    Lock lock(mutex_);
    while (states_.at(piece) != State::kHashed && !failure_) {
        if (!wait) return Buffered::kNotYet;
        if (std::exchange(states_[piece], State::kReading) == State::kReading) {
            changed_.wait(lock);
            continue;
        }
        ++reading_;
        lock.unlock();
        load(piece, true);
        lock.lock();
    }
    const Bytes bytes = use(piece);
    if (!bytes || start + out.size() > bytes->size()) {
        lock.unlock();
        return read_from_files(offset, out, wait);
    }
    lock.unlock();
    std::memcpy(out.data(), bytes->data() + start, out.size());
    lock.lock();  // the buffer may be reused once `bytes` is released
    return Buffered::kCopied;
}

Buffered ReadAhead::read_from_files(std::uint64_t offset, std::span<char> out, bool wait) {
    if (!arrived_) return Buffered::kUseFiles;
    if (!wait) return Buffered::kNotYet;
    try {
        await_arrival(offset, offset + out.size());
    } catch (const std::exception&) {
        // hash() reports the failure, so the hosts get no hashes and deliver none of these bytes.
        std::ranges::fill(out, 0);
        return Buffered::kCopied;
    }
    hashing::ReadPolicy policy;
    policy.on_unreadable = hashing::OnUnreadable::kMark;
    hashing::ContentReader reader(content_, policy);
    reader.seek(offset);
    return reader.read(reinterpret_cast<std::byte*>(out.data()), out.size()) ? Buffered::kCopied
                                                                             : Buffered::kUseFiles;
}

ReadAhead::Bytes ReadAhead::use(std::size_t piece) {
    if (auto first_use = ahead_.extract(piece)) {
        // A piece stays after it was sent, because a late one is offered to a second peer.
        if (sending_.size() >= 2 * max_ahead_) {
            const auto oldest =
                std::ranges::min_element(sending_, {}, [](const auto& one) { return one.second.last_use; });
            spare_.push_back(sending_.extract(oldest).mapped().bytes);
        }
        sending_[piece].bytes = std::move(first_use.mapped());
        changed_.notify_all();
    }
    const auto found = sending_.find(piece);
    if (found == sending_.end()) return nullptr;
    found->second.last_use = ++uses_;
    return found->second.bytes;
}

ReadAhead::Bytes ReadAhead::unused_buffer() {
    const Lock lock(mutex_);
    while (!spare_.empty()) {
        Bytes bytes = std::move(spare_.back());
        spare_.pop_back();
        if (bytes.use_count() == 1) return bytes;
    }
    return std::make_shared<std::vector<std::byte>>();
}

void ReadAhead::finish_hashing() {
    const Lock lock(mutex_);
    if (!std::exchange(finishing_, true)) changed_.notify_all();
}

bool ReadAhead::waits_for_peers() {
    const Lock lock(mutex_);
    return reading_ == 0 && hashed_ < states_.size() && ahead_.size() >= max_ahead_;
}

void ReadAhead::fail(std::exception_ptr failure) {
    const Lock lock(mutex_);
    if (!failure_) failure_ = std::move(failure);
    changed_.notify_all();
}

}  // namespace shoal::client
