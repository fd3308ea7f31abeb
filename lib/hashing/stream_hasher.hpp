#pragma once

#include <cstdint>
#include <string>

#include "hashing/piece_hasher.hpp"

namespace shoal::hashing {

struct StreamHashes {
    PieceHashes hashes;
    std::uint64_t size = 0;  ///< bytes read
};

using ByteSink = std::function<void(std::string_view)>;
/// Passes all bytes of a file to the sink, in order.
using ByteStream = std::function<void(const ByteSink&)>;

/// Runs the stream on this thread and hashes it on another. Memory: 8 MiB, and the result.
/// @param options  threads and on_unreadable do not apply
StreamHashes hash_stream(const ByteStream& stream, const HashOptions& options);

/// Reads a descriptor to its end. Throws Error (kFileSystem) with `name`.
void read_stream(int descriptor, const std::string& name, const ByteSink& sink, const HashProgress& progress);

}  // namespace shoal::hashing
