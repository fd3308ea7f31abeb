#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace shoal::chunks {

/// Bytes of a chunk, as casync has them: the average that is aimed at, a quarter of it, and four times it.
struct ChunkSizes {
    std::uint64_t least = 16u << 10;
    std::uint64_t average = 64u << 10;
    std::uint64_t most = 256u << 10;
    bool operator==(const ChunkSizes&) const = default;
};

/// Finds where chunks end by what is in them, so that the same bytes are cut in the same way wherever they
/// are. The hash and its table are casync's (buzhash over a window of 48 bytes), and so are the chunks.
class Chunker {
  public:
    /// @param sizes  see usable()
    explicit Chunker(const ChunkSizes& sizes);

    /// In ascending order, larger than the window, and small enough to have some in memory.
    static bool usable(const ChunkSizes& sizes);

    /// How long is the chunk that begins `data`?
    /// @param data  as long as a chunk can be, or all that is left
    [[nodiscard]] std::size_t cut(std::span<const std::byte> data) const;

  private:
    [[nodiscard]] bool ends(std::uint32_t hash) const;

    ChunkSizes sizes_;
    // A chunk ends where the hash leaves the remainder `divisor - 1`. Multiplied by 2^64 / divisor, the lower
    // 64 bits tell that without a division.
    std::uint64_t inverse_ = 0;
    std::uint64_t bound_ = 0;
};

}  // namespace shoal::chunks
