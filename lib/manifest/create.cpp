#include "manifest/create.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/ceiling.hpp"
#include "manifest/file_groups.hpp"
#include "manifest/lint.hpp"
#include "manifest/manifest_writer.hpp"
#include "manifest/parse_files.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::manifest {
namespace {

constexpr std::uint64_t kMaxPieces = 1u << 21;  // libtorrent loads no manifest with more

/// The files as the manifest lists them. v2 lets every file start on a piece's edge; where v1 looks at the
/// same bytes (hybrid), padding fills the gaps. libtorrent also pads after the last file of several.
std::vector<FileEntry> lay_out(const Walk& walk, const CreateOptions& options, std::uint32_t piece_size) {
    const bool align = options.format != Format::kV1 && walk.files.size() > 1;
    std::vector<FileEntry> entries;
    entries.reserve(walk.files.size() * (align ? 2 : 1));
    for (const WalkedFile& file : walk.files) {
        FileEntry entry;
        entry.path = file.path;
        entry.size = file.size;
        entry.executable = options.executable && file.executable;
        entry.symlink = file.symlink;
        entries.push_back(std::move(entry));
        const std::uint64_t past_edge = file.size % piece_size;
        if (!align || past_edge == 0) continue;
        FileEntry pad;
        pad.size = piece_size - past_edge;
        pad.path = fmt::format(".pad/{}", pad.size);
        pad.pad = true;
        entries.push_back(std::move(pad));
    }
    return entries;
}

void check_limits(const CreatePlan& plan, EmptyContent empty) {
    if (plan.total_size == 0 && empty == EmptyContent::kRefuse) {
        throw Error(ExitCode::kFileSystem, plan.name, "there is nothing in it to share",
                    "name a file or directory with at least one byte, or widen --include");
    }
    if (plan.total_size + plan.pad_size > kMaxTorrentBytes) {
        throw Error(ExitCode::kUsage, plan.name, "more than 256 TiB", "split it into several manifests");
    }
    for (const FileEntry& file : plan.files) {
        if (file.size > kMaxFileBytes)
            throw Error(ExitCode::kUsage, printable(file.path), "a file of more than 16 TiB",
                        "split it into several");
    }
    if (plan.piece_count > kMaxPieces) {
        const std::uint64_t enough = std::bit_ceil((plan.total_size + kMaxPieces - 1) / kMaxPieces);
        throw Error(
            ExitCode::kUsage, plan.name,
            fmt::format("{} pieces, more than clients load ({})", plan.piece_count, kMaxPieces),
            fmt::format("use 'torrentgen create --piece-size {}' or more", format_exact_size(enough)));
    }
}

Walk walk_for(const CreateOptions& options) {
    return walk_content(options.content, walk_options(options));
}

CreatePlan make_plan(const CreateOptions& options, const Walk& walk, bool grouped = false) {
    CreatePlan plan;
    plan.piece_size = choose_piece_size(options);
    plan.format = options.format;
    plan.name = choose_name(options);
    plan.single_file = walk.single_file;
    plan.warnings = walk.warnings;
    plan.files = lay_out(walk, options, plan.piece_size);
    if (grouped && !walk.single_file) plan.files = pad_groups(std::move(plan.files), plan.piece_size);
    plan.tree_entries = walk.tree_entries;
    if (options.record_private) plan.private_paths = find_private_paths(options.content, walk, options.chmod);
    if (!plan.private_paths.empty() && options.chmod.empty()) {
        const std::string& first = plan.private_paths.begin()->first;
        const std::size_t more = plan.private_paths.size() - 1;
        plan.warnings.push_back(fmt::format(
            "{}{} will be private on the hosts, as here: use --chmod a+rX if other users must read {}",
            printable(first.empty() ? plan.name : first),
            more == 0 ? "" : " and " + count_of(more, "more path"), more == 0 ? "it" : "them"));
    }
    LeftOut modes("executable bit", "left out, see --executable");
    for (const WalkedFile& file : walk.files)
        if (file.executable && !options.executable) modes.add(file.path);
    modes.report(plan.warnings);
    const bool flat =
        !plan.single_file && walk.files.size() == 1 && walk.files[0].path.find('/') == std::string::npos;
    if (plan.format == Format::kV2 && flat)
        throw Error(ExitCode::kUsage, plan.name,
                    "v2 cannot distinguish a directory with one file from that file",
                    "name the file, or use 'torrentgen create --format hybrid'");
    if (plan.single_file) plan.files.front().path = plan.name;
    for (const FileEntry& file : plan.files) (file.pad ? plan.pad_size : plan.total_size) += file.size;
    plan.piece_count = (plan.total_size + plan.pad_size + plan.piece_size - 1) / plan.piece_size;
    if (plan.format == Format::kV2) plan.pad_size = 0;  // only a gap, not in the manifest
    check_limits(plan, options.empty);
    check_ceiling(plan.name, predict_size(options, plan));
    return plan;
}

/// The bytes, read back by the parser that will judge them at their receivers.
CreatedManifest finish(const CreateOptions& options, CreatePlan plan, const hashing::PieceHashes& hashes,
                       std::string_view chunk_index) {
    CreatedManifest created;
    created.bytes = write_manifest(options, plan, hashes, chunk_index);
    created.warnings = std::move(plan.warnings);
    check_ceiling(plan.name, {.bytes = created.bytes.size()});
    plan.files = std::vector<FileEntry>();
    created.parsed = parse_manifest(created.bytes, plan.name, options.empty);
    created.info_hash_v1 = created.parsed.info_hash_v1;
    created.info_hash_v2 = created.parsed.info_hash_v2;
    created.total_size = created.parsed.total_size;
    if (!options.lint) return created;
    Manifest manifest = created.parsed;
    // Only publish pads a v1 manifest, and it has no option to change that.
    if (plan.format == Format::kV1)
        std::erase_if(manifest.files, [](const FileEntry& file) { return file.pad; });
    const std::vector<std::string> findings = lint(manifest);
    created.warnings.insert(created.warnings.end(), findings.begin(), findings.end());
    return created;
}

bool is_cached_or_unchanged(const WalkedFile& file) {
    struct stat now {};
    return file.cached || !file.symlink.empty() ||
           (::stat(file.on_disk.c_str(), &now) == 0 && FileStamp::of(now) == file.stamp());
}

}  // namespace

WalkOptions walk_options(const CreateOptions& options) {
    return {{options.include, options.exclude, options.hidden},
            options.symlinks,
            options.ignore,
            options.only,
            options.whole_tree,
            false,
            options.warn_unmatched};
}

void check_unchanged(const CreateOptions& options, const Walk& before) {
    const auto fail = [](const std::string& path, std::string_view what) {
        throw Error(ExitCode::kFileSystem, printable(path), what,
                    "run again when nothing writes to the content");
    };
    if (options.listed_only) {
        for (const WalkedFile& file : before.files) {
            if (file.size == 0 || !file.symlink.empty()) continue;
            struct stat now {};
            if (::stat(file.on_disk.c_str(), &now) != 0)
                fail(file.on_disk, "the file disappeared while the content was hashed");
            if (!FileStamp::of(now).is_same_version(file.stamp()))
                fail(file.on_disk, "the file changed while it was hashed");
        }
        return;
    }
    const Walk after = walk_for(options);
    auto old_file = before.files.begin();
    for (const WalkedFile& file : after.files) {
        if (old_file == before.files.end() || path_less(file.path, old_file->path)) {
            fail(file.on_disk, "the file appeared while the content was hashed");
        }
        if (file.path != old_file->path) break;
        if (file != *old_file) fail(file.on_disk, "the file changed while it was hashed");
        ++old_file;
    }
    if (old_file != before.files.end()) {
        fail(old_file->on_disk, "the file disappeared while the content was hashed");
    }
    if (after.tree_entries != before.tree_entries)
        fail(options.content.string(), "a directory or link changed while the content was hashed");
}

CreatePlan plan_manifest(const CreateOptions& options) {
    check_options(options);
    return make_plan(options, walk_for(options));
}

CreatedManifest create_manifest(const CreateOptions& options, const CreateProgressFunction& progress) {
    check_options(options);
    return create_manifest(options, walk_for(options), progress);
}

void mark_cached(const CreateOptions& options, Walk& walk, const HashCache& cache) {
    if (!cache.groups.empty()) mark_cached_groups(make_plan(options, walk, true), walk, cache);
}

void limit_unfinished(const CreateOptions& options, const Walk& walk, const HashCache& cache,
                      const std::function<std::uint64_t(const WalkedFile&)>& valid_bytes) {
    if (!cache.unfinished->groups().empty())
        limit_unfinished_groups(make_plan(options, walk, true), walk, *cache.unfinished, valid_bytes);
}

hashing::HashOptions hash_options(const CreateOptions& options) {
    return {choose_piece_size(options), options.format != Format::kV2, options.format != Format::kV1,
            options.threads};
}

CreatedManifest create_manifest(const CreateOptions& options, const Walk& walk,
                                const CreateProgressFunction& progress, HashCache* cache) {
    CreatePlan plan = make_plan(options, walk, cache != nullptr && cache->padded);
    const ContentHashes hashed = hash_plan(options, plan, walk, cache, progress);
    // Hashing a draft can last as long as its transfer, during which other files may appear.
    if ((!hashed.drafted && std::ranges::none_of(walk.files, &WalkedFile::cached)) ||
        !std::ranges::all_of(walk.files, is_cached_or_unchanged))
        check_unchanged(options, walk);
    const bool was_skipped = cache != nullptr && cache->is_all_new &&
                             std::ranges::none_of(hashed.index.chunks, &chunks::Chunk::has_id);
    return finish(options, std::move(plan), hashed.pieces,
                  options.chunk_index && !was_skipped ? chunks::write_chunk_index(hashed.index) : "");
}

CreatedManifest create_manifest_from_hashes(const CreateOptions& options, std::uint64_t size,
                                            const hashing::PieceHashes& hashes) {
    Walk walk;
    walk.single_file = true;
    walk.files.emplace_back().size = size;
    return finish(options, make_plan(options, walk), hashes, {});
}

}  // namespace shoal::manifest
