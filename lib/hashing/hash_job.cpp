#include "hashing/hash_job.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <utility>

#include "common/base/error.hpp"
#include "hashing/lane_kernel.hpp"
#include "hashing/memory_share.hpp"

namespace shoal::hashing {

HashJob::HashJob(const Content& content, const HashOptions& options, unsigned threads)
    : content_(content),
      options_(options),
      threads_(threads),
      piece_count_(static_cast<std::size_t>((content.size() + options.piece_size - 1) / options.piece_size)) {
    policy_.on_unreadable = options.on_unreadable;
    if (options.on_unreadable == OnUnreadable::kMark)
        policy_.errors = std::vector<std::atomic<int>>(content.files().size());
    // Content that would push everything else out of the page cache gives it back. What is smaller stays: it
    // will be seeded next.
    policy_.drop_behind = content.size() > usable_memory() / 2;
    if (options.sha1) result_.sha1.resize(piece_count_);
    if (options.sha256) result_.sha256.resize(piece_count_);
    result_.unreadable.resize(piece_count_);
}

std::optional<Group> HashJob::take(const std::function<std::size_t(std::size_t)>& wanted, std::uint64_t end) {
    const Lock lock(mutex_);
    for (; next_ < piece_count_ && is_skipped(next_); ++next_) bytes_done += piece_bytes(next_);
    if (next_ == piece_count_) piece_taken_.notify_all();
    if (stopping() || next_ == piece_count_) return std::nullopt;
    const auto full = static_cast<std::size_t>(end / options_.piece_size);
    if (next_ >= full && end < content_.size()) return std::nullopt;
    const std::size_t left = next_ < full ? full - next_ : 1;
    // Smaller groups near the end would leave lanes empty, and take as long as full ones.
    share_ = std::max(share_, (left + threads_ - 1) / threads_);
    std::size_t fair = std::min<std::size_t>({share_, left, pieces_in_memory(options_.piece_size, threads_)});
    for (std::size_t count = 1; count < std::min<std::size_t>(fair, kMaxLanes); ++count)
        if (is_skipped(next_ + count)) fair = count;
    const Group group{next_, static_cast<unsigned>(std::clamp<std::size_t>(wanted(fair), 1, fair))};
    next_ += group.count;
    piece_taken_.notify_all();
    return group;
}

std::uint64_t HashJob::piece_start(std::size_t piece) const {
    return piece * std::uint64_t{options_.piece_size};
}

std::size_t HashJob::piece_bytes(std::size_t piece) const {
    return static_cast<std::size_t>(
        std::min<std::uint64_t>(options_.piece_size, content_.size() - piece_start(piece)));
}

std::size_t HashJob::file_bytes(std::size_t piece) const {
    const std::uint64_t start = piece_start(piece);
    const std::uint64_t in_file = content_.offset(content_.file_at(start) + 1) - start;
    return static_cast<std::size_t>(std::min<std::uint64_t>(options_.piece_size, in_file));
}

std::size_t HashJob::tree_width(std::size_t piece) const {
    const std::uint64_t file_size = content_.files()[content_.file_at(piece_start(piece))].size;
    if (file_size > options_.piece_size) return options_.piece_size / kBlockBytes;
    return std::bit_ceil(static_cast<std::size_t>((file_size + kBlockBytes - 1) / kBlockBytes));
}

void HashJob::mark_unreadable(std::size_t piece) {
    const Lock lock(mutex_);  // neighbouring bits share a word
    result_.unreadable[piece] = true;
}

void HashJob::fail(std::exception_ptr error) {
    const Lock lock(mutex_);
    if (!error_) error_ = std::move(error);
    stopping_ = true;
    piece_taken_.notify_all();
}

void HashJob::thread_done() {
    const Lock lock(mutex_);
    ++threads_done_;
    thread_ended_.notify_all();
}

void HashJob::watch(const HashProgress& progress) {
    constexpr auto kReportEvery = std::chrono::milliseconds(100);
    Lock lock(mutex_);
    while (true) {
        const auto next = std::chrono::steady_clock::now() + kReportEvery;
        while (threads_done_ < threads_ && thread_ended_.wait_until(lock, next)) continue;
        if (threads_done_ == threads_) return;
        lock.unlock();
        const bool go_on = !progress || progress(bytes_done.load(std::memory_order_relaxed));
        lock.lock();
        if (go_on) continue;
        interrupted_ = true;
        stopping_ = true;
        piece_taken_.notify_all();
    }
}

std::optional<std::uint64_t> HashJob::wait_until_taken(std::uint64_t offset) {
    Lock lock(mutex_);
    while (!stopping() && next_ < piece_count_) {
        if (policy_.cold.load(std::memory_order_relaxed) && piece_start(next_) > offset)
            return piece_start(next_);
        piece_taken_.wait(lock);
    }
    return std::nullopt;
}

PieceHashes HashJob::finish() {
    const Lock lock(mutex_);
    if (error_) std::rethrow_exception(error_);
    if (interrupted_) throw Error(ExitCode::kInterrupted, "hashing", "interrupted", "nothing was written");
    result_.errors.assign(policy_.errors.begin(), policy_.errors.end());
    return std::move(result_);
}

}  // namespace shoal::hashing
