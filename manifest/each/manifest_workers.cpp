#include "manifest/each/manifest_workers.hpp"

#include <algorithm>
#include <span>

namespace shoal::each {

ManifestWorkers::ManifestWorkers(const std::vector<Blob>& blobs, const BlobMaker& maker, unsigned threads)
    : blobs_(blobs),
      maker_(maker),
      tasks_(plan()),
      files_(threads),
      workers_(tasks_.size(), threads, [this](unsigned thread, std::size_t task, std::vector<Finished>& out) {
          make(thread, tasks_[task], out);
      }) {}

std::vector<ManifestWorkers::Task> ManifestWorkers::plan() const {
    constexpr std::uint64_t kBytes = 16u << 20;  // fills sixteen lanes with files of 1 MiB; a thread's memory
    constexpr std::size_t kFiles = 256;          // so that the last task is a short one
    std::vector<Task> tasks;
    std::uint64_t bytes = 0;  // of the last task
    for (std::size_t i = 0; i < blobs_.size(); ++i) {
        const bool small = maker_.is_small(blobs_[i]);
        const bool joins = small && !tasks.empty() && tasks.back().small && tasks.back().count < kFiles &&
                           bytes + blobs_[i].size <= kBytes;
        if (joins) {
            ++tasks.back().count;
        } else {
            tasks.push_back({i, 1, small});
            bytes = 0;
        }
        bytes += blobs_[i].size;
    }
    return tasks;
}

void ManifestWorkers::make(unsigned thread, const Task& task, std::vector<Finished>& out) {
    if (!task.small) return make_one(blobs_[task.first], out);
    const auto blobs = std::span(blobs_).subspan(task.first, task.count);
    maker_.make_small(blobs, files_[thread], out);
    for (const Blob& blob : blobs) bytes_done_.fetch_add(blob.size, std::memory_order_relaxed);
}

void ManifestWorkers::make_one(const Blob& blob, std::vector<Finished>& out) {
    std::uint64_t told = 0;
    const auto tell = [&](std::uint64_t bytes) {
        bytes_done_.fetch_add(bytes - told, std::memory_order_relaxed);
        told = bytes;
    };
    try {
        out.push_back(maker_.make(blob, 1, [&](const manifest::CreateProgress& done) {
            tell(std::min(done.bytes_done, blob.size));  // padding counts there
            return !workers_.stopping();
        }));
        tell(blob.size);
    } catch (const Error&) {
        // Stopped in the middle: as if it had not begun.
    }
}

}  // namespace shoal::each
