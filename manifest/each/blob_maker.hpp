#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "manifest/each/blob_list.hpp"
#include "manifest/each/create_each.hpp"
#include "manifest/each/manifest_folder.hpp"
#include "manifest/each/small_files.hpp"

namespace shoal::each {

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

}  // namespace shoal::each
