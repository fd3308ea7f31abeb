#include "client/session/disk/hash_queue.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "common/base/thread_name.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/memory_share.hpp"

namespace shoal::client::disk {

HashQueue::HashQueue(unsigned threads, metrics::Histogram& times, Finished finished)
    : wanted_threads_(std::max(1u, threads)),
      times_(times),
      finished_(std::move(finished)),
      kernels_(hashing::KernelChoice::measured(hashing::Algorithm::kSha1)) {}

HashQueue::~HashQueue() {
    {
        const Lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    for (std::thread& thread : threads_) thread.join();
}

void HashQueue::add(HashJob job) {
    const Lock lock(mutex_);
    jobs_.push_back(std::move(job));
    // More threads only where one can't keep up, so that pieces come side by side.
    const std::size_t useful = 1 + jobs_.size() / (2 * hashing::kMaxLanes);
    if (threads_.size() < std::min<std::size_t>(wanted_threads_, useful))
        threads_.emplace_back([this] { run(); });
    changed_.notify_one();
}

std::vector<HashJob> HashQueue::cancel(const Storage* storage) {
    const Lock lock(mutex_);
    const auto kept = std::stable_partition(jobs_.begin(), jobs_.end(), [storage](const HashJob& job) {
        return storage != nullptr && job.storage.get() != storage;
    });
    std::vector<HashJob> cancelled(std::make_move_iterator(kept), std::make_move_iterator(jobs_.end()));
    jobs_.erase(kept, jobs_.end());
    return cancelled;
}

void HashQueue::run() {
    name_this_thread("hashing");
    while (true) {
        std::vector<HashJob> jobs = take();
        if (jobs.empty()) return;
        const auto start = std::chrono::steady_clock::now();
        hash_side_by_side(jobs);
        for (HashJob& job : jobs)
            if (job.conclude) job.conclude(job);
        times_.count(std::chrono::steady_clock::now() - start, jobs.size());
        finished_(std::move(jobs));
    }
}

std::size_t HashQueue::side_by_side() const {
    const HashJob& first = jobs_.front();
    const auto fitting = static_cast<std::size_t>(std::count_if(
        jobs_.begin(), jobs_.end(), [&](const HashJob& job) { return job.v1_bytes == first.v1_bytes; }));
    std::size_t most = std::min<std::size_t>(fitting, hashing::kMaxLanes);
    if (first.in_order) {  // a check has the kernel read all of these pieces at once
        const auto bytes =
            static_cast<std::uint64_t>(std::max<std::int64_t>({first.v1_bytes, first.v2_bytes, 1}));
        most = std::min<std::size_t>(most, hashing::pieces_in_memory(bytes, wanted_threads_));
    }
    // SHA-256 finds its lanes in the blocks of one piece.
    return first.v1_bytes == 0 ? most : std::min<std::size_t>(most, kernels_.best(most).lanes);
}

std::vector<HashJob> HashQueue::take() {
    Lock lock(mutex_);
    while (!stopping_ && jobs_.size() < kBatchPieces) {
        if (jobs_.empty())
            changed_.wait(lock);
        else if (jobs_.front().in_order || Clock::now() >= next_batch_)
            break;
        else
            changed_.wait_until(lock, Clock::time_point(next_batch_));
    }
    if (stopping_) return {};
    const std::size_t count = side_by_side();
    const std::int64_t v1_bytes = jobs_.front().v1_bytes;
    if (!jobs_.front().in_order && kernels_.rate(kBatchPieces) >= 2 * kernels_.rate(1)) {
        const std::chrono::duration<double> singly(static_cast<double>(v1_bytes) * kBatchPieces /
                                                   kernels_.rate(1));
        next_batch_ = Clock::now() + std::chrono::duration_cast<Clock::duration>(singly);
    }
    std::vector<HashJob> taken;
    for (auto job = jobs_.begin(); taken.size() < count;) {
        if (job->v1_bytes != v1_bytes) {
            ++job;
            continue;
        }
        taken.push_back(std::move(*job));
        job = jobs_.erase(job);
    }
    return taken;
}

}  // namespace shoal::client::disk
