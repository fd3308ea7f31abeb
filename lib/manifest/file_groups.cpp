#include "manifest/file_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "common/posix/for_each_index.hpp"
#include "hashing/chunks/cut_content.hpp"
#include "hashing/hex_digest.hpp"
#include "manifest/draft.hpp"
#include "manifest/manifest_writer.hpp"

namespace shoal::manifest {
namespace {

/// Part of the release format: another rule would change the info-hash of unchanged content.
bool ends_group(const FileEntry& file, std::uint32_t piece_size) {
    std::uint64_t number = 0;
    const chunks::ChunkId digest = chunks::id_of(std::as_bytes(std::span(file.path)));
    for (std::size_t i = 0; i < sizeof number; ++i) number = number << 8 | digest[i];
    return number % (2 * std::uint64_t{piece_size}) < file.size;
}

struct FileGroup {
    std::span<const FileEntry> files;
    std::size_t first_walked = 0;  ///< the position of its first file in the walk
    std::uint64_t bytes = 0;       ///< without padding
    std::string key;               ///< in the cache; empty: it is not cached
    HashCache::Group hashes;
};

/// @param split  end a group at each piece boundary between two files; otherwise there is one group
std::vector<FileGroup> find_groups(const CreatePlan& plan, const Walk& walk, bool split) {
    std::vector<FileGroup> groups;
    auto walked = walk.files.begin();
    for (auto file = plan.files.begin(); file != plan.files.end();) {
        FileGroup group;
        group.first_walked = static_cast<std::size_t>(walked - walk.files.begin());
        const auto first = file;
        // The keys are stored, and those of the default piece size do not name it.
        std::string versions =
            plan.piece_size == kDefaultPieceSize ? "" : fmt::format("{}\n", plan.piece_size);
        bool cacheable = split;
        std::uint64_t size = 0;
        for (; file != plan.files.end() && (!split || size == 0 || size % plan.piece_size != 0); ++file) {
            const WalkedFile* const source = file->pad ? nullptr : &*walked++;
            if (file->size == 0) continue;
            size += file->size;
            if (source) group.bytes += file->size;
            if (source && source->version.empty()) cacheable = false;
            if (cacheable)
                versions.append(std::to_string(file->size))
                    .append(" ")
                    .append(source ? source->version.c_str() : "padding")
                    .append("\n");
        }
        group.files = {first, file};
        if (cacheable) group.key = hashing::hex_digest(hashing::Algorithm::kSha256, versions);
        if (group.bytes > 0) groups.push_back(std::move(group));
    }
    return groups;
}

/// Reads the groups that have no hashes yet, all together, so that small ones keep every thread busy too.
ContentHashes hash_missing(const std::vector<FileGroup>& groups, const Walk& walk,
                           const hashing::HashOptions& options, bool with_chunks,
                           const chunks::ChunkSizes& sizes, const CreateProgressFunction& progress) {
    std::vector<hashing::ContentFile> files;
    chunks::CutOptions cut;
    cut.sizes = sizes;
    std::uint64_t bytes = 0;
    for (const FileGroup& group : groups) {
        if (!group.hashes.pieces.empty()) continue;
        std::size_t walked = group.first_walked;
        for (const FileEntry& file : group.files) {
            std::string path = file.pad ? "" : walk.files[walked++].on_disk;
            if (file.size > 0) files.push_back({std::move(path), file.size, file.pad});
        }
        cut.edges.push_back(bytes += group.bytes);
    }
    if (files.empty()) return {};
    const hashing::Content content(std::move(files));
    const auto report = [&](std::uint64_t done) {
        return !progress || progress({done, with_chunks ? bytes : content.size()});
    };
    if (!with_chunks) return {hashing::hash_pieces(content, options, report), {}};
    auto hashed = chunks::hash_and_cut(content, options, std::move(cut), report);
    return {std::move(hashed.first), {sizes, std::move(hashed.second)}};
}

ContentHashes hash_with_draft(const CreateOptions& options, const CreatePlan& plan, const Walk& walk,
                              const std::vector<FileGroup>& groups, const DraftHasher& hasher,
                              const CreateProgressFunction& progress) {
    std::vector<hashing::ContentFile> files;
    files.reserve(plan.files.size());
    for (auto walked = walk.files.begin(); const FileEntry& file : plan.files)
        files.push_back({file.pad ? "" : (walked++)->on_disk, file.size, file.pad});
    std::erase_if(files, [](const hashing::ContentFile& file) { return file.size == 0; });
    hashing::Content content(std::move(files));
    const std::uint64_t size = content.size();
    hashing::Sha1Digest placeholder{};
    std::ranges::copy(kPlaceholderHash, placeholder.begin());
    hashing::PieceHashes known;
    for (const FileGroup& group : groups) {
        known.sha1.insert(known.sha1.end(), group.hashes.pieces.begin(), group.hashes.pieces.end());
        if (group.hashes.pieces.empty())
            known.sha1.insert(known.sha1.end(), (group.bytes - 1) / plan.piece_size + 1, placeholder);
    }
    const hashing::PieceHashes read =
        hasher(write_manifest(options, plan, known, {}), std::move(content), [&](std::uint64_t done) {
            return !progress || progress({done, size});
        });
    ContentHashes missing;
    for (std::size_t piece = 0; piece < known.sha1.size(); ++piece)
        if (known.sha1[piece] == placeholder) missing.pieces.sha1.push_back(read.sha1.at(piece));
    return missing;
}

bool is_draft_worthwhile(const std::vector<FileGroup>& groups, const CreatePlan& plan) {
    std::uint64_t missing = 0;
    for (const FileGroup& group : groups)
        if (group.hashes.pieces.empty()) missing += group.bytes;
    return missing >= std::min(kMinDraftBytes, plan.total_size);
}

}  // namespace

std::vector<FileEntry> pad_groups(std::vector<FileEntry> files, std::uint32_t piece_size) {
    std::uint64_t total = 0;
    for (const FileEntry& file : files) total += file.size;
    if (total <= piece_size) return files;
    std::vector<FileEntry> padded;
    padded.reserve(files.size() + std::min<std::uint64_t>(files.size(), total / piece_size));
    std::uint64_t offset = 0;
    const auto pad = [&] {
        if (offset % piece_size == 0) return;
        FileEntry& entry = padded.emplace_back();
        entry.size = piece_size - offset % piece_size;
        // Named after its piece: libtorrent needs quadratic time for many files with one name.
        entry.path = fmt::format(".pad/{}", offset / piece_size);
        entry.pad = true;
        offset += entry.size;
    };
    std::vector<std::uint8_t> ends(files.size());
    for_each_index(files.size(), [&](std::size_t at) { ends[at] = ends_group(files[at], piece_size); });
    for (std::size_t at = 0; FileEntry & file : files) {
        const bool alone = file.size >= piece_size / 2;
        const bool last = ends[at++] != 0 || alone;
        if (alone) pad();
        offset += file.size;
        padded.push_back(std::move(file));
        if (last) pad();
    }
    return padded;
}

void mark_cached_groups(const CreatePlan& plan, Walk& walk, const HashCache& cache) {
    for (const FileGroup& group : find_groups(plan, walk, true)) {
        const bool cached = cache.groups.contains(group.key);
        std::size_t walked = group.first_walked;
        for (const FileEntry& file : group.files)
            if (!file.pad) walk.files[walked++].cached = cached && file.size > 0;
    }
}

ContentHashes hash_plan(const CreateOptions& options, const CreatePlan& plan, const Walk& walk,
                        HashCache* cache, const CreateProgressFunction& progress) {
    std::vector<FileGroup> groups = find_groups(plan, walk, cache != nullptr);
    chunks::ChunkSizes sizes = chunks::sizes_for(plan.total_size);
    bool with_chunks = options.chunk_index;
    if (cache == nullptr)
        return hash_missing(groups, walk, hash_options(options), with_chunks, sizes, progress);

    // Content whose size varies around a threshold keeps the larger chunks instead of being read each time.
    if (cache->sizes == chunks::sizes_for(2 * plan.total_size)) sizes = cache->sizes;
    for (FileGroup& group : groups) {
        if (const auto known = cache->groups.find(group.key); known != cache->groups.end())
            group.hashes = known->second;
        const std::string& path = group.files.front().path;
        if (std::exchange(group.hashes.first_path, path) != path) group.hashes.changed = true;
        if (cache->sizes != sizes) group.hashes.chunks.clear();
        if (options.chunk_index && group.hashes.chunks.empty() &&
            (group.hashes.changed || !options.partial_index))
            group.hashes.pieces.clear();
    }
    const bool drafted = cache->on_miss && !with_chunks && is_draft_worthwhile(groups, plan);
    // A cached index is kept complete, so that asking for it later needs no second pass.
    for (const auto& known : cache->groups)
        with_chunks = with_chunks || (!drafted && !known.second.chunks.empty());
    const ContentHashes read =
        drafted ? hash_with_draft(options, plan, walk, groups, cache->on_miss, progress)
                : hash_missing(groups, walk, hash_options(options), with_chunks, sizes, progress);
    auto piece = read.pieces.sha1.begin();
    auto chunk = read.index.chunks.begin();
    ContentHashes all{{}, {sizes, {}}, drafted};
    *cache = {sizes, {}};
    for (FileGroup& group : groups) {
        HashCache::Group& hashes = group.hashes;
        if (hashes.pieces.empty()) {
            hashes.changed = true;
            for (std::uint64_t at = 0; at < group.bytes; at += plan.piece_size)
                hashes.pieces.push_back(*piece++);
            for (std::uint64_t at = 0; with_chunks && at < group.bytes; at += chunk++->size)
                hashes.chunks.push_back({at, chunk->size, chunk->id});
        }
        all.pieces.sha1.insert(all.pieces.sha1.end(), hashes.pieces.begin(), hashes.pieces.end());
        for (const chunks::Chunk& one : hashes.chunks)
            all.index.chunks.push_back({all.index.size(), one.size, one.id});
        if (options.chunk_index && hashes.chunks.empty())
            for (std::uint64_t at = 0; at < group.bytes; at += sizes.most)
                all.index.chunks.push_back({all.index.size(), std::min(sizes.most, group.bytes - at), {}});
        if (!group.key.empty()) cache->groups[group.key] = std::move(hashes);
    }
    return all;
}

}  // namespace shoal::manifest
