#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <vector>

#include "client/receive/reuse/chunk_reuse.hpp"
#include "hashing/content.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

/// Where bytes of the content lie in its files and in its pieces. A chunk index counts them without padding,
/// pieces with it.
class ChunkLayout {
  public:
    /// @param wanted  the files that are to be there
    /// @param root    of the content
    ChunkLayout(const manifest::Manifest& manifest, const manifest::Manifest& wanted,
                const std::filesystem::path& root);

    [[nodiscard]] const hashing::Content& content() const { return content_; }
    [[nodiscard]] bool is_wanted(std::uint64_t offset, std::uint64_t bytes) const;
    /// @param pieces  one element a piece
    [[nodiscard]] bool all_in(const std::vector<bool>& pieces, std::uint64_t offset,
                              std::uint64_t bytes) const;
    /// These bytes are there.
    void hold(std::uint64_t offset, std::uint64_t bytes);
    /// Blocks of other pieces than `good` of which each byte is there. Those that hold nothing but padding
    /// are not among them.
    [[nodiscard]] HeldBlocks blocks(const std::vector<bool>& good) const;

  private:
    struct Range {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
    };
    /// How many of its blocks hold bytes of files.
    [[nodiscard]] std::size_t blocks_in(std::uint64_t piece) const;
    /// The ranges of the torrent that these bytes of the content lie in.
    void for_each_range(std::uint64_t offset, std::uint64_t bytes,
                        const std::function<void(Range)>& visit) const;

    hashing::Content content_;
    std::vector<std::uint64_t> in_torrent_;  ///< where each file begins
    std::vector<std::uint64_t> padding_;     ///< behind each file
    std::vector<bool> wanted_;
    std::uint32_t piece_size_;
    std::uint64_t torrent_end_ = 0;
    std::map<std::uint64_t, std::size_t> blocks_in_;  ///< of pieces that have fewer than others
    std::vector<Range> held_;
};

/// Files one after the other: calls `visit` for each that has some of these bytes.
/// @param visit  gets the file's number, where in it they begin, and how many there are
void for_each_extent(const hashing::Content& content, std::uint64_t offset, std::uint64_t bytes,
                     const std::function<void(std::size_t, std::uint64_t, std::uint64_t)>& visit);

}  // namespace shoal::client
