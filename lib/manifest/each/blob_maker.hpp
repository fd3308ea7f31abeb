#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "hashing/algorithm.hpp"
#include "hashing/lane_hasher.hpp"
#include "manifest/each/blob_list.hpp"
#include "manifest/each/create_each.hpp"
#include "manifest/each/manifest_folder.hpp"

namespace shoal::each {

/// Hashes files that are one piece each, side by side. For one thread.
class SmallFiles {
  public:
    struct Hashed {
        hashing::Sha1Digest sha1{};
        std::optional<Error>
            trouble;  ///< why there is no hash; also where the file is no longer as it was listed
    };

    /// One result a file, in order. All of them are in memory at once.
    const std::vector<Hashed>& hash(std::span<const Blob> files);

  private:
    std::unique_ptr<std::byte[]> memory_;
    std::size_t room_ = 0;
    std::vector<Hashed> results_;
    std::vector<hashing::Message> messages_;
    std::vector<std::size_t> owners_;  // the file of each message
    std::vector<hashing::Sha1Digest> digests_;
};

/// What came of one blob.
struct Finished {
    BlobResult result;
    std::string stamp;             ///< Blob::stamp, of the content that was hashed
    std::optional<Staged> staged;  ///< a new manifest, which waits for its name
};

/// Makes the manifest of a blob, and finds out what it is to the one that is there. Several threads may use
/// one.
class BlobMaker {
  public:
    /// Whether a run like this one wrote the manifest of that name as it is there.
    using IsOurs = std::function<bool(const std::string& manifest)>;

    /// All must outlive the maker.
    BlobMaker(const EachOptions& options, ManifestFolder& folder, IsOurs is_ours)
        : options_(options), folder_(folder), is_ours_(std::move(is_ours)) {}

    /// Whether it can be one of many for make_small: a v1 file of one piece.
    [[nodiscard]] bool is_small(const Blob& blob) const;
    /// @param files  of the calling thread
    void make_small(std::span<const Blob> blobs, SmallFiles& files, std::vector<Finished>& out) const;
    /// Throws Error only where `progress` ended it (kInterrupted).
    [[nodiscard]] Finished make(const Blob& blob, unsigned threads,
                                const manifest::CreateProgressFunction& progress) const;

  private:
    void put(const Blob& blob, manifest::CreatedManifest created, Finished& out) const;

    const EachOptions& options_;
    ManifestFolder& folder_;
    const IsOurs is_ours_;
};

/// Threads that make manifests, each of other blobs: many small files at a time, or one larger blob.
class ManifestWorkers {
  public:
    /// Both must outlive the workers.
    ManifestWorkers(const std::vector<Blob>& blobs, const BlobMaker& maker) : blobs_(blobs), maker_(maker) {}

    /// Returns when all manifests are made, or when `receive` has stopped the work; see collect_results().
    void run(unsigned threads, const std::function<bool(std::vector<Finished>&)>& receive);
    [[nodiscard]] std::uint64_t bytes_done() const { return bytes_done_.load(std::memory_order_relaxed); }

  private:
    /// Neighbouring blobs that one thread takes at once.
    struct Task {
        std::size_t first = 0;
        std::size_t count = 1;
        bool small = false;
    };

    [[nodiscard]] std::vector<Task> plan() const;
    void make_small(const Task& task, SmallFiles& files, std::vector<Finished>& out);
    void make_one(const Blob& blob, const std::stop_token& stop, std::vector<Finished>& out);

    const std::vector<Blob>& blobs_;
    const BlobMaker& maker_;
    std::atomic<std::uint64_t> bytes_done_{0};
};

}  // namespace shoal::each
