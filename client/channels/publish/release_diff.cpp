#include "client/channels/publish/release_diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "hashing/chunks/chunk_index.hpp"
#include "manifest/draft.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

/// What a manifest shows of a file's bytes.
struct FileHashes {
    std::uint64_t size = 0;
    std::string attributes{};
    std::string alignment{};    ///< pieces are comparable only if this is equal
    std::string_view pieces{};  ///< all that have bytes of it
    std::string_view own{};     ///< those that have no other data but padding
    std::string chunks{};       ///< empty unless the index has exactly its bytes
};

std::string chunk_ids(const std::vector<chunks::Chunk>& chunks, std::uint64_t begin, std::uint64_t end) {
    std::string ids;
    for (auto chunk = std::ranges::lower_bound(chunks, begin, {}, &chunks::Chunk::offset);
         chunk != chunks.end() && chunk->offset == begin && chunk->has_id(); begin = chunk++->end()) {
        ids.append(chunk->id.begin(), chunk->id.end());
        if (chunk->end() == end) return ids;
    }
    return {};
}

std::map<std::string, FileHashes> files_of(const std::string& bytes) {
    constexpr std::size_t kHash = 20;
    std::map<std::string, FileHashes> files;
    if (bytes.empty()) return files;
    const manifest::Manifest parsed = manifest::parse_manifest(bytes, "a release");
    const std::string_view hashes = manifest::v1_hashes_of(bytes);
    const auto index = chunks::read_chunk_index(manifest::chunk_index_of(bytes, parsed.name));
    const std::uint64_t piece = parsed.piece_size;
    const auto between = [&](std::uint64_t first, std::uint64_t end) {
        return first < end ? hashes.substr(std::min(first * kHash, hashes.size()), (end - first) * kHash)
                           : std::string_view();
    };
    std::uint64_t end = 0;
    std::uint64_t unpadded_end = 0;
    for (std::size_t i = 0; i < parsed.files.size(); ++i) {
        const manifest::FileEntry& entry = parsed.files[i];
        const std::uint64_t begin = std::exchange(end, end + entry.size);
        if (entry.pad) continue;
        const std::uint64_t unpadded_begin = std::exchange(unpadded_end, unpadded_end + entry.size);
        const bool is_last = i + 1 == parsed.files.size();
        const bool ends_piece = is_last || parsed.files[i + 1].pad;
        const std::uint64_t end_piece = (end + piece - 1) / piece;
        files[entry.path] = {entry.size,
                             fmt::format("{} {}", entry.executable, entry.symlink),
                             fmt::format("{} {} {}", piece, begin % piece, is_last),
                             between(begin / piece, end_piece),
                             between((begin + piece - 1) / piece, ends_piece ? end_piece : end / piece),
                             index ? chunk_ids(index->chunks, unpadded_begin, unpadded_end) : ""};
    }
    for (const manifest::TreeEntry& entry : parsed.tree_entries)
        if (!entry.link.empty()) files[entry.path] = {0, entry.link};
    return files;
}

/// Returns an empty text for equal files.
std::string_view change_between(const FileHashes& older, const FileHashes& newer) {
    if (older.size != newer.size || older.attributes != newer.attributes) return "changed";
    const bool comparable = older.alignment == newer.alignment;
    if (older.size == 0 || (comparable && !older.pieces.empty() && older.pieces == newer.pieces)) return {};
    if (!older.chunks.empty() && !newer.chunks.empty()) return older.chunks == newer.chunks ? "" : "changed";
    return comparable && older.own.size() == newer.own.size() && older.own != newer.own ? "changed"
                                                                                        : "unknown";
}

}  // namespace

std::vector<FileChange> compare_releases(const std::string& older, const std::string& newer) {
    std::map<std::string, FileHashes> before = files_of(older);
    std::vector<FileChange> changes;
    for (const auto& [path, file] : files_of(newer)) {
        const auto known = before.extract(path);
        if (const std::string_view change = known ? change_between(known.mapped(), file) : "added";
            !change.empty())
            changes.push_back({path, change, file.size});
    }
    for (const auto& [path, file] : before) changes.push_back({path, "removed", file.size});
    std::ranges::sort(changes, {}, &FileChange::path);
    return changes;
}

void print_changes(const std::vector<FileChange>& changes, bool json) {
    nlohmann::ordered_json files = nlohmann::ordered_json::array();
    for (const FileChange& file : changes) {
        if (json)
            files.push_back({{"path", file.path}, {"change", file.change}, {"size", file.size}});
        else
            fmt::print("{:7} {:>10}  {}\n", file.change, format_size(file.size), printable(file.path));
    }
    if (json)
        fmt::print("{}\n", dump_json(nlohmann::ordered_json{{"event", "diff"}, {"files", std::move(files)}}));
    else if (changes.empty())
        fmt::print("no file differs\n");
}

}  // namespace shoal::client
