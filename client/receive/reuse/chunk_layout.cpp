#include "client/receive/reuse/chunk_layout.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_set>

#include "client/content/existing_content.hpp"

namespace shoal::client {
namespace {

constexpr std::uint64_t kBlock = 16u << 10;  // what peers ask for

std::uint64_t round_up(std::uint64_t number, std::uint64_t to) {
    return (number + to - 1) / to * to;
}

hashing::Content without_padding(const manifest::Manifest& manifest, const std::filesystem::path& root) {
    std::vector<hashing::ContentFile> files;
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad) files.push_back({file_path_text(manifest, file, root), file.size, false});
    return hashing::Content(std::move(files));
}

}  // namespace

ChunkLayout::ChunkLayout(const manifest::Manifest& manifest, const manifest::Manifest& wanted,
                         const std::filesystem::path& root)
    : content_(without_padding(manifest, root)), piece_size_(manifest.piece_size) {
    std::unordered_set<std::string_view> paths;
    for (const manifest::FileEntry& file : wanted.files) paths.insert(file.path);
    const bool files_start_pieces = manifest.info_hash_v1.empty();  // BEP 52
    for (const manifest::FileEntry& file : manifest.files) {
        if (files_start_pieces) {
            const std::uint64_t next = round_up(torrent_end_, piece_size_);
            if (!padding_.empty()) padding_.back() += next - torrent_end_;
            torrent_end_ = next;
        }
        if (file.pad) {
            if (!padding_.empty()) padding_.back() += file.size;
        } else {
            in_torrent_.push_back(torrent_end_);
            padding_.push_back(0);
            wanted_.push_back(paths.contains(file.path));
        }
        torrent_end_ += file.size;
    }
    for (std::size_t file = 0; file < in_torrent_.size(); ++file) {
        const std::uint64_t end = in_torrent_[file] + content_.files()[file].size;
        const std::uint64_t piece = end / piece_size_;
        const std::uint64_t next = end + padding_[file];
        if (end % piece_size_ != 0 && (next == torrent_end_ || next >= (piece + 1) * piece_size_))
            blocks_in_[piece] = (end - piece * piece_size_ + kBlock - 1) / kBlock;
    }
}

std::size_t ChunkLayout::blocks_in(std::uint64_t piece) const {
    const auto found = blocks_in_.find(piece);
    return found == blocks_in_.end() ? piece_size_ / kBlock : found->second;
}

bool ChunkLayout::is_wanted(std::uint64_t offset, std::uint64_t bytes) const {
    bool all = true;
    for_each_extent(content_, offset, bytes,
                    [&](std::size_t file, std::uint64_t, std::uint64_t) { all = all && wanted_[file]; });
    return all;
}

void ChunkLayout::for_each_range(std::uint64_t offset, std::uint64_t bytes,
                                 const std::function<void(Range)>& visit) const {
    for_each_extent(content_, offset, bytes, [&](std::size_t file, std::uint64_t from, std::uint64_t count) {
        const std::uint64_t begin = in_torrent_[file] + from;
        visit({begin, begin + count});
    });
}

bool ChunkLayout::all_in(const std::vector<bool>& pieces, std::uint64_t offset, std::uint64_t bytes) const {
    bool all = true;
    for_each_range(offset, bytes, [&](Range range) {
        for (std::uint64_t piece = range.begin / piece_size_; all && piece * piece_size_ < range.end; ++piece)
            all = pieces.at(piece);
    });
    return all;
}

void ChunkLayout::hold(std::uint64_t offset, std::uint64_t bytes) {
    for_each_extent(content_, offset, bytes, [&](std::size_t file, std::uint64_t from, std::uint64_t count) {
        const std::uint64_t begin = in_torrent_[file] + from;
        std::uint64_t end = begin + count;
        // What follows in the last block is there too: padding, or nothing.
        const std::uint64_t block_end = round_up(end, kBlock);
        if (end == torrent_end_)
            end = block_end;
        else if (from + count == content_.files()[file].size)
            end = std::min(block_end, end + padding_[file]);
        held_.push_back({begin, end});
    });
}

HeldBlocks ChunkLayout::blocks(const std::vector<bool>& good) const {
    std::vector<Range> ranges = held_;
    std::sort(ranges.begin(), ranges.end(), [](Range a, Range b) { return a.begin < b.begin; });
    HeldBlocks blocks;
    const std::uint64_t in_piece = piece_size_ / kBlock;
    for (std::size_t i = 0; i < ranges.size();) {
        Range whole = ranges[i];
        while (++i < ranges.size() && ranges[i].begin <= whole.end)
            whole.end = std::max(whole.end, ranges[i].end);
        for (std::uint64_t block = (whole.begin + kBlock - 1) / kBlock; (block + 1) * kBlock <= whole.end;
             ++block) {
            const std::uint64_t piece = block / in_piece;
            if (piece >= good.size() || good[piece]) continue;
            std::vector<bool>& held = blocks[static_cast<std::uint32_t>(piece)];
            held.resize(blocks_in(piece));
            held[block % in_piece] = true;
        }
    }
    return blocks;
}

void for_each_extent(const hashing::Content& content, std::uint64_t offset, std::uint64_t bytes,
                     const std::function<void(std::size_t, std::uint64_t, std::uint64_t)>& visit) {
    while (bytes > 0) {
        const std::size_t file = content.file_at(offset);
        const std::uint64_t count = std::min(bytes, content.offset(file + 1) - offset);
        visit(file, offset - content.offset(file), count);
        offset += count;
        bytes -= count;
    }
}

}  // namespace shoal::client
