#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "manifest/each/blob_list.hpp"
#include "manifest/each/blob_maker.hpp"
#include "manifest/each/side_by_side.hpp"

namespace shoal::each {

/// Threads that make manifests, each of other blobs: many small files at a time, or one larger blob.
class ManifestWorkers {
  public:
    /// Both must outlive the workers.
    ManifestWorkers(const std::vector<Blob>& blobs, const BlobMaker& maker, unsigned threads);

    /// See SideBySide.
    std::optional<std::vector<Finished>> take() { return workers_.take(); }
    /// Ends them after the files that they are at.
    void stop() { workers_.stop(); }
    [[nodiscard]] std::uint64_t bytes_done() const { return bytes_done_.load(std::memory_order_relaxed); }

  private:
    /// Neighbouring blobs that one thread takes at once.
    struct Task {
        std::size_t first = 0;
        std::size_t count = 1;
        bool small = false;
    };

    [[nodiscard]] std::vector<Task> plan() const;
    void make(unsigned thread, const Task& task, std::vector<Finished>& out);
    void make_one(const Blob& blob, std::vector<Finished>& out);

    const std::vector<Blob>& blobs_;
    const BlobMaker& maker_;
    const std::vector<Task> tasks_;
    std::atomic<std::uint64_t> bytes_done_{0};
    std::vector<SmallFiles> files_;  // one a thread
    SideBySide<Finished> workers_;
};

}  // namespace shoal::each
