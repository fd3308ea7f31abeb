#include "client/push/source/stale_source.hpp"

#include <algorithm>
#include <utility>

namespace shoal::client::push {

EarlierHashes::EarlierHashes(const manifest::HashCache& cache) {
    for (const auto& [key, group] : cache.groups) pieces_.emplace(key, group.pieces);
}

void EarlierHashes::require_same(const manifest::HashCache& cache, const manifest::Walk& walk,
                                 std::uint32_t piece_size) const {
    for (const auto& [key, group] : cache.groups) {
        const auto earlier = pieces_.find(key);
        if (earlier == pieces_.end()) continue;
        const auto wrong = std::ranges::mismatch(group.pieces, earlier->second).in1;
        if (wrong != group.pieces.end())
            throw StaleHashes(files_in_piece(walk, piece_size,
                                             static_cast<std::uint64_t>(wrong - group.pieces.begin()),
                                             group.first_path));
    }
}

std::vector<std::string> files_in_piece(const manifest::Walk& walk, std::uint32_t piece_size,
                                        std::uint64_t piece, const std::string& first) {
    std::vector<manifest::FileEntry> entries(walk.files.size());
    for (std::size_t at = 0; at < entries.size(); ++at) {
        entries[at].path = walk.files[at].path;
        entries[at].size = walk.files[at].size;
    }
    std::vector<std::string> files;
    auto walked = walk.files.begin();
    bool counts = first.empty() || walk.single_file;
    std::uint64_t offset = 0;
    for (const manifest::FileEntry& entry : manifest::pad_groups(std::move(entries), piece_size)) {
        counts = counts || entry.path == first;
        const std::uint64_t begin = std::exchange(offset, counts ? offset + entry.size : 0);
        if (entry.pad) continue;
        if (std::max(begin, piece * piece_size) < std::min(offset, (piece + 1) * piece_size))
            files.push_back(walked->on_disk);
        ++walked;
    }
    return files;
}

}  // namespace shoal::client::push
