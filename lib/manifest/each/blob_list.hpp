#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "manifest/each/create_each.hpp"

namespace shoal::each {

/// A file or a folder that gets a manifest of its own.
struct Blob {
    std::string name;  ///< in the folder that holds them all
    std::string path;
    bool single_file = false;
    bool executable = false;    ///< of a single file
    bool is_private = false;    ///< not all users may read all of it
    bool whole = false;         ///< a folder whose own name is included: `include` leaves nothing in it out
    std::uint64_t size = 0;     ///< bytes
    std::int64_t modified = 0;  ///< of a single file: nanoseconds since 1970
    /// Another text as soon as a size, a time or an inode below `path` is another one. Empty where a change
    /// might not show: files can change twice within one step of their file system's clock.
    std::string stamp;
    std::optional<Error> trouble;  ///< why it can have no manifest
};

struct BlobList {
    std::vector<Blob> blobs;  ///< by name, in byte order
    std::vector<std::string> warnings;
};

/// What is in the folder `options.create.content`. The globs of `options` choose among the names in it, and
/// among the paths inside each folder. Manifests that were made before are no blobs.
/// @param now  nanoseconds since 1970
/// Throws Error (kFileSystem) where the folder cannot be read; what is wrong with one blob is its `trouble`.
BlobList find_blobs(const EachOptions& options, std::int64_t now);

}  // namespace shoal::each
