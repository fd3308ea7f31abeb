#include "manifest/create.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "hashing/chunks/cut_content.hpp"
#include "hashing/piece_hasher.hpp"
#include "hashing/stream_hasher.hpp"
#include "manifest/file_groups.hpp"
#include "manifest/lint.hpp"
#include "manifest/manifest_writer.hpp"
#include "manifest/parse_files.hpp"
#include "manifest/path_rules.hpp"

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

hashing::Content to_content(const Walk& walk, const std::vector<FileEntry>& entries) {
    std::vector<hashing::ContentFile> files;
    files.reserve(entries.size());
    auto walked = walk.files.begin();
    for (const FileEntry& entry : entries) {
        if (entry.pad) {
            files.push_back({"", entry.size, true});
        } else {
            files.push_back({walked->on_disk, entry.size, false});
            ++walked;
        }
    }
    return hashing::Content(std::move(files));
}

void check_limits(const CreatePlan& plan) {
    if (plan.total_size == 0) {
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
    LeftOut modes("executable bit", "left out, see --executable");
    for (const WalkedFile& file : walk.files)
        if (file.executable && !options.executable) modes.add(file.path);
    modes.report(plan.warnings);
    const bool flat =
        !plan.single_file && walk.files.size() == 1 && walk.files[0].path.find('/') == std::string::npos;
    if (plan.format == Format::kV2 && flat) {
        plan.warnings.push_back(
            "v2 cannot distinguish a directory with one file from that file, so only the file will arrive");
    }
    if (plan.single_file) plan.files.front().path = plan.name;
    for (const FileEntry& file : plan.files) (file.pad ? plan.pad_size : plan.total_size) += file.size;
    plan.piece_count = (plan.total_size + plan.pad_size + plan.piece_size - 1) / plan.piece_size;
    if (plan.format == Format::kV2) plan.pad_size = 0;  // only a gap, not in the manifest
    check_limits(plan);
    return plan;
}

/// Of the files alone: padding belongs to a format of torrents, not to the content.
std::string index_chunks(const CreateOptions& options, const Walk& walk,
                         const CreateProgressFunction& progress) {
    std::vector<hashing::ContentFile> files;
    files.reserve(walk.files.size());
    for (const WalkedFile& file : walk.files) files.push_back({file.on_disk, file.size, false});
    const hashing::Content content(std::move(files));
    chunks::ChunkIndex index;
    chunks::CutOptions cut;
    cut.sizes = index.sizes = chunks::sizes_for(content.size());
    cut.threads = options.threads;
    index.chunks = chunks::cut_content(content, cut, [&](std::uint64_t bytes_done) {
        return !progress || progress({bytes_done, content.size()});
    });
    return chunks::write_chunk_index(index);
}

hashing::HashOptions hash_options(const CreateOptions& options, const CreatePlan& plan) {
    hashing::HashOptions out;
    out.piece_size = plan.piece_size;
    out.sha1 = plan.format != Format::kV2;
    out.sha256 = plan.format != Format::kV1;
    out.threads = options.threads;
    return out;
}

/// The bytes, read back by the parser that will judge them at their receivers.
CreatedManifest finish(const CreateOptions& options, CreatePlan plan, const hashing::PieceHashes& hashes,
                       std::string_view chunk_index) {
    CreatedManifest created;
    created.bytes = write_manifest(options, plan, hashes, chunk_index);
    created.warnings = std::move(plan.warnings);
    if (created.bytes.size() > kMaxManifestBytes) {
        throw Error(ExitCode::kUsage, plan.name, "the manifest would be larger than clients load",
                    "choose larger pieces, or split the content");
    }
    Manifest manifest = parse_manifest(created.bytes, plan.name);
    // Only a release pads a v1 manifest, and its publisher has no option to change that.
    if (plan.format == Format::kV1)
        std::erase_if(manifest.files, [](const FileEntry& file) { return file.pad; });
    const std::vector<std::string> findings = lint(manifest);
    created.warnings.insert(created.warnings.end(), findings.begin(), findings.end());
    created.info_hash_v1 = std::move(manifest.info_hash_v1);
    created.info_hash_v2 = std::move(manifest.info_hash_v2);
    created.total_size = manifest.total_size;
    return created;
}

/// The plan for one file, but for its size.
CreatePlan plan_file(const CreateOptions& options) {
    CreatePlan plan;
    plan.name = choose_name(options);
    plan.single_file = true;
    plan.format = options.format;
    plan.piece_size = choose_piece_size(options);
    return plan;
}

CreatedManifest finish_file(const CreateOptions& options, CreatePlan plan, std::uint64_t size,
                            const hashing::PieceHashes& hashes) {
    plan.total_size = size;
    plan.piece_count = (size + plan.piece_size - 1) / plan.piece_size;
    check_limits(plan);
    FileEntry file;
    file.path = plan.name;
    file.size = size;
    plan.files.push_back(std::move(file));
    return finish(options, std::move(plan), hashes, {});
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
    const Walk after = walk_for(options);
    const auto fail = [](const std::string& path, std::string_view what) {
        throw Error(ExitCode::kFileSystem, printable(path), what,
                    "run again when nothing writes to the content");
    };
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
    const Walk walk = walk_for(options);
    CreatePlan plan = make_plan(options, walk);
    const hashing::Content content = to_content(walk, plan.files);
    const hashing::PieceHashes hashes =
        hashing::hash_pieces(content, hash_options(options, plan), [&](std::uint64_t bytes_done) {
            return !progress || progress({bytes_done, content.size()});
        });
    const std::string chunk_index =
        options.chunk_index ? index_chunks(options, walk, progress) : std::string();
    check_unchanged(options, walk);
    return finish(options, std::move(plan), hashes, chunk_index);
}

CreatedManifest create_release_manifest(const CreateOptions& options, const FileVersions& version_of,
                                        HashCache& cache, const CreateProgressFunction& progress) {
    check_options(options);
    const Walk walk = walk_for(options);
    CreatePlan plan = make_plan(options, walk, true);
    const GroupedHashes hashed =
        hash_groups(plan, to_content(walk, plan.files), version_of, cache, options.threads, progress);
    check_unchanged(options, walk);
    return finish(options, std::move(plan), hashed.hashes, hashed.chunk_index);
}

CreatedManifest create_manifest_from_stream(const CreateOptions& options, int file_descriptor,
                                            const CreateProgressFunction& progress) {
    check_options(options);
    if (options.name.empty()) {
        throw Error(ExitCode::kUsage, "standard input", "has no name", "give one with --name");
    }
    if (options.chunk_index) {
        throw Error(ExitCode::kUsage, "--chunk-index",
                    "needs to read the content twice, which a stream does not allow",
                    "put it into a file first");
    }
    CreatePlan plan = plan_file(options);
    const hashing::StreamHashes stream = hashing::hash_stream(
        file_descriptor, "standard input", hash_options(options, plan), [&](std::uint64_t bytes_done) {
            return !progress || progress({bytes_done, 0});
        });
    return finish_file(options, std::move(plan), stream.size, stream.hashes);
}

CreatedManifest create_manifest_from_hashes(const CreateOptions& options, std::uint64_t size,
                                            const hashing::PieceHashes& hashes) {
    return finish_file(options, plan_file(options), size, hashes);
}

}  // namespace shoal::manifest
