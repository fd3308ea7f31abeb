#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hashing/chunks/chunker.hpp"

namespace shoal::chunks {

/// SHA-512/256 of a chunk's bytes.
using ChunkId = std::array<std::uint8_t, 32>;

ChunkId id_of(std::span<const std::byte> bytes);

struct Chunk {
    std::uint64_t offset = 0;
    std::uint64_t size = 0;
    ChunkId id{};

    /// A partial index has chunks that only fill the space of content that was not cut.
    [[nodiscard]] bool has_id() const { return id != ChunkId{}; }
    [[nodiscard]] std::uint64_t end() const { return offset + size; }
    bool operator==(const Chunk&) const = default;
};

/// Content as a row of chunks without a gap.
struct ChunkIndex {
    ChunkSizes sizes;
    std::vector<Chunk> chunks;

    [[nodiscard]] std::uint64_t size() const { return chunks.empty() ? 0 : chunks.back().end(); }
    bool operator==(const ChunkIndex&) const = default;
};

/// As a `.caibx` file of casync: 104 bytes, and 40 for each chunk.
std::string write_chunk_index(const ChunkIndex& index);
/// Nothing for what is no such file, or has chunks of a size that nobody should take into memory.
std::optional<ChunkIndex> read_chunk_index(std::string_view bytes);

/// Bytes of the chunks of `newer` that `older` lacks. Nothing where the two were cut by different sizes, or
/// `older` has chunks without an id.
std::optional<std::uint64_t> new_bytes(const ChunkIndex& newer, const ChunkIndex& older);

/// For content of so many bytes: small chunks, but no more of them than fit into an index of half a MiB.
ChunkSizes sizes_for(std::uint64_t bytes);

}  // namespace shoal::chunks
