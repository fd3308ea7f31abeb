#include "manifest/file_groups.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>

#include "hashing/chunks/cut_content.hpp"
#include "hashing/hex_digest.hpp"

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
    std::size_t begin = 0;  ///< positions in the plan's files
    std::size_t end = 0;
    std::uint64_t bytes = 0;  ///< without padding
    std::string key;          ///< in the cache; empty: it is not cached
    HashCache::Group hashes;
};

std::vector<FileGroup> find_groups(const CreatePlan& plan, const hashing::Content& content,
                                   const FileVersions& version_of) {
    std::vector<FileGroup> groups;
    FileGroup group;
    std::string versions;
    bool cacheable = true;
    for (std::size_t i = 0; i < plan.files.size(); ++i) {
        const FileEntry& file = plan.files[i];
        if (file.size == 0 && i + 1 < plan.files.size()) continue;
        if (file.size > 0) {
            const std::string version = file.pad ? "padding" : version_of(file.path);
            cacheable = cacheable && !version.empty();
            versions += fmt::format("{} {}\n", file.size, version);
        }
        if (!file.pad) group.bytes += file.size;
        if (content.offset(i + 1) % plan.piece_size != 0 && i + 1 < plan.files.size()) continue;
        group.end = i + 1;
        if (cacheable) group.key = hashing::hex_digest(hashing::Algorithm::kSha256, versions);
        if (group.bytes > 0) groups.push_back(std::move(group));
        group = {};
        group.begin = i + 1;
        versions.clear();
        cacheable = true;
    }
    return groups;
}

/// Reads all the groups in one pass, so that small ones keep every thread busy too.
void hash_missing(const std::vector<FileGroup*>& groups, const hashing::Content& content,
                  const hashing::HashOptions& options, const chunks::ChunkSizes& sizes,
                  const CreateProgressFunction& progress) {
    std::vector<hashing::ContentFile> padded;
    std::vector<hashing::ContentFile> plain;
    chunks::CutOptions cut;
    cut.sizes = sizes;
    cut.threads = options.threads;
    std::uint64_t bytes = 0;
    for (const FileGroup* group : groups) {
        for (std::size_t i = group->begin; i < group->end; ++i) {
            padded.push_back(content.files()[i]);
            if (!padded.back().pad) plain.push_back(padded.back());
        }
        cut.edges.push_back(bytes += group->bytes);
    }
    const auto report = [&](std::uint64_t total) {
        return [&progress, total](std::uint64_t done) { return !progress || progress({done, total}); };
    };
    const hashing::Content pieces(std::move(padded));
    const hashing::PieceHashes hashes = hashing::hash_pieces(pieces, options, report(pieces.size()));
    const auto all_chunks = chunks::cut_content(hashing::Content(std::move(plain)), cut, report(bytes));
    auto piece = hashes.sha1.begin();
    auto chunk = all_chunks.begin();
    std::uint64_t start = 0;
    for (FileGroup* group : groups) {
        for (std::uint64_t at = 0; at < group->bytes; at += options.piece_size)
            group->hashes.pieces.push_back(*piece++);
        for (; chunk != all_chunks.end() && chunk->offset < start + group->bytes; ++chunk)
            group->hashes.chunks.push_back({chunk->offset - start, chunk->size, chunk->id});
        start += group->bytes;
    }
}

}  // namespace

std::vector<FileEntry> pad_groups(std::vector<FileEntry> files, std::uint32_t piece_size) {
    std::uint64_t total = 0;
    for (const FileEntry& file : files) total += file.size;
    if (total <= piece_size) return files;
    std::vector<FileEntry> padded;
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
    for (FileEntry& file : files) {
        const bool alone = file.size >= piece_size / 2;
        const bool last = alone || ends_group(file, piece_size);
        if (alone) pad();
        offset += file.size;
        padded.push_back(std::move(file));
        if (last) pad();
    }
    return padded;
}

GroupedHashes hash_groups(const CreatePlan& plan, const hashing::Content& content,
                          const FileVersions& version_of, HashCache& cache, unsigned threads,
                          const CreateProgressFunction& progress) {
    chunks::ChunkIndex index;
    index.sizes = chunks::sizes_for(plan.total_size);
    // Content whose size varies around a threshold keeps the larger chunks instead of being read each time.
    if (cache.sizes == chunks::sizes_for(2 * plan.total_size)) index.sizes = cache.sizes;
    std::vector<FileGroup> groups = find_groups(plan, content, version_of);
    std::vector<FileGroup*> missing;
    for (FileGroup& group : groups) {
        const auto known = cache.groups.find(group.key);
        if (known != cache.groups.end() && cache.sizes == index.sizes)
            group.hashes = known->second;
        else
            missing.push_back(&group);
    }
    hashing::HashOptions options;
    options.piece_size = plan.piece_size;
    options.threads = threads;
    if (!missing.empty()) hash_missing(missing, content, options, index.sizes, progress);

    GroupedHashes result;
    cache.sizes = index.sizes;
    cache.groups.clear();
    for (FileGroup& group : groups) {
        const std::uint64_t start = index.size();
        for (const hashing::Sha1Digest& piece : group.hashes.pieces) result.hashes.sha1.push_back(piece);
        for (const chunks::Chunk& chunk : group.hashes.chunks)
            index.chunks.push_back({start + chunk.offset, chunk.size, chunk.id});
        if (!group.key.empty()) cache.groups[group.key] = std::move(group.hashes);
    }
    result.chunk_index = chunks::write_chunk_index(index);
    return result;
}

}  // namespace shoal::manifest
