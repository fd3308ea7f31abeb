#include "manifest/file_groups.hpp"

#include <fmt/format.h>
#include <boost/endian/conversion.hpp>

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "common/base/digest.hpp"
#include "common/posix/for_each_index.hpp"
#include "hashing/chunks/cut_content.hpp"
#include "manifest/draft.hpp"
#include "manifest/manifest_writer.hpp"

namespace shoal::manifest {
namespace {

/// Part of the release format: another rule would change the info-hash of unchanged content.
bool ends_group(const FileEntry& file, std::uint32_t piece_size) {
    const chunks::ChunkId digest = chunks::id_of(std::as_bytes(std::span(file.path)));
    return boost::endian::load_big_u64(digest.data()) % (2 * std::uint64_t{piece_size}) < file.size;
}

struct FileGroup {
    std::span<const FileEntry> files;
    std::size_t first_walked = 0;  ///< the position of its first file in the walk
    std::uint64_t bytes = 0;       ///< without padding
    std::string key;               ///< in the cache; empty: it is not cached
    HashCache::Group hashes;
    bool is_missing = false;  ///< `hashes` may have placeholders, and only the first chunks

    [[nodiscard]] std::uint64_t cut_bytes() const {
        return hashes.chunks.empty() ? 0 : hashes.chunks.back().end();
    }
};

/// Groups that are read as one content. All but the last end at a piece boundary.
using GroupRun = std::vector<FileGroup*>;

constexpr hashing::Sha1Digest kPlaceholderDigest = [] {
    hashing::Sha1Digest digest{};
    std::ranges::copy(kPlaceholderHash, digest.begin());
    return digest;
}();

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
        bool cacheable = true;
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
        if (cacheable) group.key = sha256_hex(versions);
        if (group.bytes > 0) groups.push_back(std::move(group));
    }
    return groups;
}

GroupRun missing_groups(std::vector<FileGroup>& groups) {
    GroupRun run;
    for (FileGroup& group : groups)
        if (group.is_missing) run.push_back(&group);
    return run;
}

hashing::Content content_of_run(const GroupRun& run, const Walk& walk) {
    std::vector<hashing::ContentFile> files;
    for (const FileGroup* group : run) {
        std::size_t walked = group->first_walked;
        for (const FileEntry& file : group->files) {
            std::string path = file.pad ? "" : walk.files[walked++].on_disk;
            if (file.size > 0) files.push_back({std::move(path), file.size, file.pad});
        }
    }
    return hashing::Content(std::move(files));
}

ContentHashes hash_uncached(const CreateOptions& options, const hashing::Content& content,
                            const CreatePlan& plan, const CreateProgressFunction& progress) {
    const auto report = [&](std::uint64_t done) {
        return !progress || progress({done, options.chunk_index ? plan.total_size : content.size()});
    };
    if (!options.chunk_index) return {hashing::hash_pieces(content, hash_options(options), report), {}};
    chunks::CutOptions cut;
    cut.sizes = chunks::sizes_for(plan.total_size);
    auto hashed = chunks::hash_and_cut(content, hash_options(options), cut, report);
    return {std::move(hashed.first), {cut.sizes, std::move(hashed.second)}};
}

/// Completes the hashes of the missing groups, and reports each new one to the cache's UnfinishedHashes.
class GroupHasher {
  public:
    GroupHasher(const CreateOptions& options, const Walk& walk, std::shared_ptr<UnfinishedHashes> unfinished,
                const CreateProgressFunction& progress)
        : options_(options), walk_(walk), unfinished_(std::move(unfinished)), progress_(progress) {}

    void hash_draft(std::vector<FileGroup>& groups, const CreatePlan& plan, const DraftHasher& hasher) {
        GroupRun run;
        hashing::PieceHashes known;
        for (FileGroup& group : groups) {
            run.push_back(&group);
            known.sha1.insert(known.sha1.end(), group.hashes.pieces.begin(), group.hashes.pieces.end());
        }
        hashing::Content content = content_of_run(run, walk_);
        total_ = content.size();
        take_pieces(run, hasher(write_manifest(options_, plan, known, {}), std::move(content),
                                options_for(run), reporter()));
    }

    /// Reads all groups together, so that small ones keep every thread busy too.
    void hash(std::vector<FileGroup>& groups) {
        const GroupRun run = missing_groups(groups);
        if (run.empty()) return;
        const hashing::Content content = content_of_run(run, walk_);
        total_ = content.size();
        take_pieces(run, hashing::hash_pieces(content, options_for(run), reporter()));
    }

    /// The same with chunks. A group that has its first chunks is read alone, from the end of those.
    void hash_and_cut(std::vector<FileGroup>& groups, const chunks::ChunkSizes& sizes) {
        GroupRun uncut;
        for (const FileGroup& group : groups)
            if (group.is_missing) total_ += group.bytes;
        for (FileGroup& group : groups) {
            if (!group.is_missing) continue;
            if (group.cut_bytes() == 0)
                uncut.push_back(&group);
            else if (group.cut_bytes() < group.bytes ||
                     std::ranges::count(group.hashes.pieces, kPlaceholderDigest) > 0)
                cut_run({&group}, sizes);
            else
                done_ += group.bytes;
        }
        if (!uncut.empty()) cut_run(uncut, sizes);
    }

  private:
    [[nodiscard]] hashing::HashProgress reporter() const {
        return [this](std::uint64_t done) { return !progress_ || progress_({done_ + done, total_}); };
    }

    /// The options own what their callback uses, because the reader of a draft outlives this object.
    [[nodiscard]] hashing::HashOptions options_for(const GroupRun& run) const {
        hashing::HashOptions options = hash_options(options_);
        const auto keys = std::make_shared<std::map<std::size_t, std::string>>();  // by the first piece
        for (const FileGroup* group : run) {
            keys->emplace(options.skipped.size(), group->key);
            for (const hashing::Sha1Digest& digest : group->hashes.pieces)
                options.skipped.push_back(digest != kPlaceholderDigest);
        }
        options.on_hashed = [keys, unfinished = unfinished_](std::size_t piece,
                                                             const hashing::Sha1Digest& digest) {
            const auto& [first, key] = *std::prev(keys->upper_bound(piece));
            unfinished->add_piece(key, piece - first, digest);
        };
        return options;
    }

    static void take_pieces(const GroupRun& run, const hashing::PieceHashes& read) {
        std::size_t piece = 0;
        for (FileGroup* group : run) {
            for (hashing::Sha1Digest& digest : group->hashes.pieces) {
                if (digest == kPlaceholderDigest) digest = read.sha1.at(piece);
                ++piece;
            }
        }
    }

    void cut_run(const GroupRun& run, const chunks::ChunkSizes& sizes) {
        chunks::CutOptions cut;
        cut.sizes = sizes;
        cut.begin = run.front()->cut_bytes();
        std::uint64_t bytes = 0;
        for (const FileGroup* group : run) cut.edges.push_back(bytes += group->bytes);
        auto current = run.begin();
        cut.on_chunk = [&](const chunks::Chunk& chunk) {
            if ((*current)->cut_bytes() == (*current)->bytes) ++current;
            FileGroup& group = **current;
            group.hashes.chunks.push_back({group.cut_bytes(), chunk.size, chunk.id});
            unfinished_->add_chunk(group.key, group.hashes.chunks.back());
        };
        take_pieces(run, chunks::hash_and_cut(content_of_run(run, walk_), options_for(run), std::move(cut),
                                              reporter())
                             .first);
        done_ += bytes;
    }

    const CreateOptions& options_;
    const Walk& walk_;
    const std::shared_ptr<UnfinishedHashes> unfinished_;
    const CreateProgressFunction& progress_;
    std::uint64_t done_ = 0;  ///< bytes of the earlier runs
    std::uint64_t total_ = 0;
};

/// Gives the groups without hashes those of an interrupted run, and placeholders for the rest. Returns
/// whether there were any.
bool resume_groups(std::vector<FileGroup>& groups, std::uint32_t piece_size, const chunks::ChunkSizes& sizes,
                   UnfinishedHashes& unfinished) {
    const UnfinishedHashes::Groups earlier = unfinished.groups();
    UnfinishedHashes::Groups current;
    bool resumed = false;
    for (FileGroup& group : groups) {
        HashCache::Group& hashes = group.hashes;
        const auto begun = earlier.find(group.key);
        group.is_missing = hashes.pieces.empty();
        if (!group.is_missing) {
            // A push cuts its chunks in a second pass, which may be the one that was interrupted.
            if (begun != earlier.end() && hashes.chunks.empty()) current.insert(*begun);
            continue;
        }
        hashes.changed = true;
        hashes.pieces.assign((group.bytes - 1) / piece_size + 1, kPlaceholderDigest);
        if (begun != earlier.end() && begun->second.pieces.size() == hashes.pieces.size()) {
            const auto& [pieces, index] = begun->second;
            resumed = resumed || pieces != hashes.pieces;
            hashes.pieces = pieces;
            if (index.sizes == sizes && index.size() <= group.bytes) hashes.chunks = index.chunks;
        }
        if (!group.key.empty()) current[group.key] = {hashes.pieces, {sizes, hashes.chunks}};
    }
    unfinished.replace(std::move(current));
    return resumed;
}

bool is_draft_worthwhile(const std::vector<FileGroup>& groups, const CreatePlan& plan) {
    std::uint64_t missing = 0;
    for (const FileGroup& group : groups)
        if (group.is_missing) missing += group.bytes;
    return missing >= std::min(kMinDraftBytes, plan.total_size);
}

}  // namespace

void HashCache::forget_finished() const {
    UnfinishedHashes::Groups begun = unfinished->groups();
    std::erase_if(begun, [this](const auto& one) {
        return one.second.index.chunks.empty() || !groups.at(one.first).chunks.empty();
    });
    unfinished->replace(std::move(begun));
}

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

void limit_unfinished_groups(const CreatePlan& plan, const Walk& walk, UnfinishedHashes& unfinished,
                             const std::function<std::uint64_t(const WalkedFile&)>& valid_bytes) {
    UnfinishedHashes::Groups begun = unfinished.groups();
    for (const FileGroup& group : find_groups(plan, walk, true)) {
        const auto found = begun.find(group.key);
        if (found == begun.end()) continue;
        std::uint64_t valid = 0;
        std::size_t walked = group.first_walked;
        for (const FileEntry& file : group.files) {
            const std::uint64_t bytes = file.pad ? 0 : valid_bytes(walk.files[walked++]);
            valid += bytes;
            if (bytes < file.size) break;
        }
        if (valid >= group.bytes) continue;
        auto& [pieces, index] = found->second;
        for (std::size_t piece = valid / plan.piece_size; piece < pieces.size(); ++piece)
            pieces[piece] = kPlaceholderDigest;
        index.chunks.clear();
    }
    unfinished.replace(std::move(begun));
}

ContentHashes hash_plan(const CreateOptions& options, const CreatePlan& plan, const Walk& walk,
                        HashCache* cache, const CreateProgressFunction& progress) {
    std::vector<FileGroup> groups = find_groups(plan, walk, cache != nullptr && cache->padded);
    chunks::ChunkSizes sizes = chunks::sizes_for(plan.total_size);
    if (cache == nullptr && groups.empty()) return {};
    if (cache == nullptr)
        return hash_uncached(options, content_of_run({&groups.front()}, walk), plan, progress);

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
    cache->resumed = resume_groups(groups, plan.piece_size, sizes, *cache->unfinished);
    const DraftHasher on_miss = std::exchange(cache->on_miss, {});
    const bool drafted =
        on_miss && !options.chunk_index && (cache->resumed || is_draft_worthwhile(groups, plan));
    // A cached index is kept complete, so that asking for it later needs no second pass.
    const bool has_index =
        std::ranges::any_of(cache->groups, [](const auto& known) { return !known.second.chunks.empty(); });
    const bool is_all_new =
        cache->is_all_new && cache->is_all_new(content_of_run(missing_groups(groups), walk));
    GroupHasher hasher(options, walk, cache->unfinished, progress);
    if (drafted)
        hasher.hash_draft(groups, plan, on_miss);
    else if ((options.chunk_index || has_index) && !is_all_new)
        hasher.hash_and_cut(groups, sizes);
    else
        hasher.hash(groups);
    ContentHashes all{{}, {sizes, {}}, drafted};
    cache->sizes = sizes;
    cache->groups.clear();
    for (FileGroup& group : groups) {
        HashCache::Group& hashes = group.hashes;
        if (group.cut_bytes() < group.bytes) hashes.chunks.clear();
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
