#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "hashing/chunks/chunk_index.hpp"
#include "hashing/piece_hasher.hpp"

namespace shoal::chunks {

struct CutOptions {
    ChunkSizes sizes;
    unsigned threads = 0;  ///< 0: as many as this process may run on
    hashing::OnUnreadable on_unreadable = hashing::OnUnreadable::kThrow;
    /// Is the id of a chunk with so many bytes of interest? Others get none, which saves most of the time.
    /// Called by all threads. Null: all are.
    std::function<bool(std::uint64_t size)> wants;
    std::vector<std::uint64_t> edges;  ///< further offsets at which a chunk must end
    /// Called by each thread with the end of the section that it has just read. May be null.
    std::function<void(std::uint64_t end)> on_section;
    std::uint64_t begin = 0;  ///< the end of a chunk; the chunks before it are left out
    /// Gets each chunk in order once it is final, on the calling thread. May be null.
    std::function<void(const Chunk&)> on_chunk;
};

/// Called a few times a second on the calling thread; returning false ends the work with Error
/// (kInterrupted).
using CutProgress = std::function<bool(std::uint64_t bytes_done)>;

/// The chunks of the content, by offset; they do not depend on the number of threads. A single file is cut as
/// casync does it. Of several files, one that is as long as an average chunk begins and ends with one of its
/// own: so it has the same chunks wherever it lies. Memory: some 5 MiB a thread, more for large chunks.
std::vector<Chunk> cut_content(const hashing::Content& content, const CutOptions& options,
                               const CutProgress& progress);

/// hash_pieces() and cut_content() in one pass over the disk: the pieces of each section are hashed while it
/// is in the page cache. The offsets of chunks, edges and progress do not count padding.
std::pair<hashing::PieceHashes, std::vector<Chunk>> hash_and_cut(const hashing::Content& content,
                                                                 const hashing::HashOptions& hash,
                                                                 CutOptions cut, const CutProgress& progress);

}  // namespace shoal::chunks
