#include "client/receive/reuse/chunk_reuse.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_copy.hpp"
#include "client/receive/reuse/chunk_layout.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "hashing/chunks/cut_content.hpp"
#include "hashing/chunks/sample.hpp"
#include "manifest/content_walk.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using chunks::Chunk;

std::optional<chunks::ChunkIndex> index_of(const std::string& manifest_bytes,
                                           const manifest::Manifest& manifest) {
    auto index = chunks::read_chunk_index(manifest::chunk_index_of(manifest_bytes, manifest.name));
    if (!index || index->size() != manifest.total_size) return std::nullopt;
    return index;
}

struct Copy {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    std::uint64_t bytes = 0;
};

struct OlderChunks {
    hashing::Content content;
    std::vector<Chunk> chunks;  ///< at least those that have the size of a missing one
};

/// Returns false if probes of the older version find none of the missing chunks. They are dense enough to
/// find a run of a sixteenth of the missing bytes.
bool may_have_chunks(const hashing::Content& older, const std::vector<Chunk>& missing,
                     const chunks::ChunkSizes& sizes, const chunks::CutProgress& progress) {
    constexpr std::uint64_t kProbesPerMissing = 16;
    std::set<chunks::ChunkId> ids;
    std::uint64_t missing_bytes = 0;
    for (const Chunk& chunk : missing) {
        ids.insert(chunk.id);
        missing_bytes += chunk.size;
    }
    const std::uint64_t count = kProbesPerMissing * (older.size() / missing_bytes + 1);
    const std::uint64_t probe_bytes = 2 * sizes.most;
    if (count > older.size() / 4 / probe_bytes) return true;  // they would save little of the whole search
    std::atomic<bool> found = false;
    chunks::probe_chunks(
        older, sizes, count, probe_bytes,
        [&](std::span<const std::byte> chunk) {
            if (!found && ids.contains(chunks::id_of(chunk))) found = true;
        },
        progress);
    return found;
}

/// Takes the chunks from its manifest if they are comparable, and otherwise reads all of it.
OlderChunks older_version(const fs::path& from, const KnownContent& known, const std::vector<Chunk>& missing,
                          const chunks::ChunkSizes& sizes, const manifest::CreateProgressFunction& progress) {
    if (const std::string& manifest_bytes = known.older_manifest; !manifest_bytes.empty()) {
        const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes, "the older version");
        if (auto index = index_of(manifest_bytes, manifest);
            index && index->sizes == sizes && std::ranges::all_of(index->chunks, &Chunk::has_id))
            return {ChunkLayout(manifest, manifest, from).content(), std::move(index->chunks)};
    }
    OlderChunks older{older_content(from, known.older_files, known.kept_files), {}};
    const auto report = [&](std::uint64_t done) { return progress({done, older.content.size()}); };
    if (!may_have_chunks(older.content, missing, sizes, report)) return older;
    std::unordered_set<std::uint64_t> lengths;
    for (const Chunk& chunk : missing) lengths.insert(chunk.size);
    chunks::CutOptions options;
    options.sizes = sizes;
    options.on_unreadable = hashing::OnUnreadable::kMark;
    options.wants = [&](std::uint64_t size) { return lengths.contains(size); };
    older.chunks = chunks::cut_content(older.content, options, report);
    std::erase_if(older.chunks, [&](const Chunk& chunk) { return !lengths.contains(chunk.size); });
    return older;
}

/// Where the older version has chunks that are missing; neighbours in both are one copy.
std::vector<Copy> find_copies(const std::vector<Chunk>& older, const std::vector<Chunk>& missing) {
    std::map<chunks::ChunkId, const Chunk*> places;
    for (const Chunk& chunk : older) places.emplace(chunk.id, &chunk);
    std::vector<Copy> copies;
    for (const Chunk& chunk : missing) {
        const auto place = places.find(chunk.id);
        if (place == places.end() || place->second->size != chunk.size) continue;
        Copy* const last = copies.empty() ? nullptr : &copies.back();
        if (last != nullptr && last->from + last->bytes == place->second->offset &&
            last->to + last->bytes == chunk.offset)
            last->bytes += chunk.size;
        else
            copies.push_back({place->second->offset, chunk.offset, chunk.size});
    }
    return copies;
}

/// @param bytes  that are in one file in both
void copy_part(const hashing::Content& older, const hashing::Content& content, const Copy& part,
               StampsByPath& stamps) {
    const std::size_t source = older.file_at(part.from);
    const std::size_t target = content.file_at(part.to);
    const std::string path = content.files()[target].path;
    const bool unchanged = stamp_of(path).value_or(FileStamp()) == stamps[path];
    copy_range(older.files()[source].path, part.from - older.offset(source), path,
               part.to - content.offset(target), part.bytes);
    if (unchanged) stamps[path] = stamp_of(path).value_or(FileStamp());
}

void run(const Copy& copy, const hashing::Content& older, const hashing::Content& content,
         StampsByPath& stamps) {
    for_each_extent(older, copy.from, copy.bytes,
                    [&](std::size_t source, std::uint64_t in_source, std::uint64_t bytes) {
                        const std::uint64_t from = older.offset(source) + in_source;
                        const std::uint64_t to = copy.to + (from - copy.from);
                        for_each_extent(content, to, bytes,
                                        [&](std::size_t target, std::uint64_t in_target, std::uint64_t some) {
                                            const std::uint64_t at = content.offset(target) + in_target;
                                            copy_part(older, content, {from + (at - to), at, some}, stamps);
                                        });
                    });
}

/// A file that was changed, added or deleted moves the edges of its neighbours' chunks, which are in their
/// places all the same.
bool is_near_file_edge(const Chunk& chunk, const hashing::Content& content, std::uint64_t distance) {
    const std::size_t file = content.file_at(chunk.offset);
    return chunk.offset - content.offset(file) < distance || chunk.end() >= content.offset(file + 1);
}

bool is_in_place(const Chunk& chunk, hashing::ContentReader& reader) {
    std::vector<std::byte> bytes(chunk.size);
    reader.seek(chunk.offset);
    return reader.read(bytes.data(), bytes.size()) && chunks::id_of(bytes) == chunk.id;
}

bool has_whole_piece(const HeldBlocks& blocks) {
    return std::any_of(blocks.begin(), blocks.end(),
                       [](const auto& piece) { return !std::ranges::contains(piece.second, false); });
}

}  // namespace

hashing::Content older_content(const fs::path& from, const std::optional<std::vector<std::string>>& only,
                               const manifest::PathSet& except) {
    manifest::WalkOptions all;
    all.filter.hidden = true;
    if (std::error_code missing; fs::is_directory(from, missing)) all.only = only;
    std::vector<hashing::ContentFile> files;
    try {
        for (const manifest::WalkedFile& file : manifest::walk_content(from, all).files)
            if (!except.contains(std::string_view(file.on_disk)))
                files.push_back({file.on_disk, file.size, false});
    } catch (const Error&) {
        files.clear();  // it cannot be read, or was never a torrent's: it helps nobody
    }
    return hashing::Content(std::move(files));
}

std::optional<std::uint64_t> bytes_to_fetch(const std::string& manifest_bytes,
                                            const std::string& older_manifest_bytes) {
    const auto newer = index_of(manifest_bytes, manifest::parse_manifest(manifest_bytes, "the new version"));
    const auto older =
        index_of(older_manifest_bytes, manifest::parse_manifest(older_manifest_bytes, "the older version"));
    return newer && older ? chunks::new_bytes(*newer, *older) : std::nullopt;
}

HeldContent reuse_chunks(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                         const fs::path& from, const fs::path& to,
                         const manifest::CreateProgressFunction& progress, const KnownContent& known) {
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes, wanted.name);
    HeldContent held;
    held.stamps = known.stamps;
    held.pieces = good_pieces(manifest_bytes, manifest, to, progress,
                              either(std::vector<bool>(manifest.piece_count), known.pieces));
    if (from.empty() && !known.has_partial) return held;
    const auto index = index_of(manifest_bytes, manifest);
    if (!index) return held;

    ChunkLayout layout(manifest, wanted, to);
    std::vector<Chunk> missing;
    for (const Chunk& chunk : index->chunks)
        if (layout.is_wanted(chunk.offset, chunk.size) &&
            !layout.all_in(held.pieces, chunk.offset, chunk.size))
            missing.push_back(chunk);
    if (missing.empty()) return held;

    const OlderChunks older = from.empty()
                                  ? OlderChunks{hashing::Content(std::vector<hashing::ContentFile>()), {}}
                                  : older_version(from, known, missing, index->sizes, progress);
    const std::vector<Copy> copies = find_copies(older.chunks, missing);
    const auto report = [&](std::uint64_t done) {
        if (!progress({done, manifest.total_size}))
            throw Error(ExitCode::kInterrupted, to.string(), "interrupted");
    };
    for (const Copy& copy : copies) {
        report(copy.to);
        run(copy, older.content, layout.content(), held.stamps);
        layout.hold(copy.to, copy.bytes);
    }
    hashing::ReadPolicy policy;
    policy.on_unreadable = hashing::OnUnreadable::kMark;
    hashing::ContentReader reader(layout.content(), policy);
    auto copied = copies.begin();
    for (const Chunk& chunk : missing) {
        while (copied != copies.end() && copied->to + copied->bytes <= chunk.offset) ++copied;
        if (copied != copies.end() && copied->to <= chunk.offset) continue;
        if (!known.has_partial && !is_near_file_edge(chunk, layout.content(), index->sizes.most)) continue;
        report(chunk.offset);
        if (is_in_place(chunk, reader)) layout.hold(chunk.offset, chunk.size);
    }
    held.blocks = layout.blocks(held.pieces);
    if (!has_whole_piece(held.blocks)) return held;
    held.pieces = good_pieces(manifest_bytes, manifest, to, progress, held.pieces);
    held.blocks = layout.blocks(held.pieces);
    // Then the index is wrong, or somebody changed the older version meanwhile.
    if (has_whole_piece(held.blocks)) held.blocks.clear();
    return held;
}

}  // namespace shoal::client
