#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "hashing/chunks/chunker.hpp"
#include "hashing/chunks/cut_content.hpp"
#include "hashing/content.hpp"

/// Estimates how much of new content an older version has, at any offset and in any file, while both ends
/// read only a small part. One end describes a few long *windows* of the new content by tiny chunks. The
/// other reads short *probes* of the older version, less than a window apart. One of them therefore lies in
/// each window that the older version has. Bytes that cannot be read count as zeros.
namespace shoal::chunks {

struct ByteRange {
    std::uint64_t offset = 0;
    std::uint64_t size = 0;
};

struct Sample {
    std::uint64_t window_bytes = 0;
    std::vector<std::string> windows;  ///< for each chunk of a window, the first four bytes of its id
};

/// Reads 16 windows that are spread evenly over the ranges, which is about 1/128 of them.
/// @param arrival  unless it is null, the content is still being written from its start. The windows are
///                 then the first bytes of the ranges, and it is called to wait for each part.
Sample take_sample(const hashing::Content& content, std::span<const ByteRange> ranges,
                   const std::function<void(ByteRange)>& arrival = nullptr);

/// Returns the share of the windows that `older` has, from 0 to 1. It reads 1/64 of `older`. Throws Error
/// (kInterrupted).
double share_found(const Sample& sample, const hashing::Content& older, const CutProgress& progress);

/// Reads `count` probes that are spread evenly over the content, and cuts them. It calls `visit`, on several
/// threads, for each chunk that ends inside its probe. Throws Error (kInterrupted).
void probe_chunks(const hashing::Content& content, const ChunkSizes& sizes, std::uint64_t count,
                  std::uint64_t probe_bytes, const std::function<void(std::span<const std::byte>)>& visit,
                  const CutProgress& progress);

}  // namespace shoal::chunks
