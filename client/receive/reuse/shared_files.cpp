#include "client/receive/reuse/shared_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <unordered_map>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_copy.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/hard_links.hpp"
#include "client/content/private_directory.hpp"
#include "client/content/rewritten_files.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/for_each_index.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// A regular file of a manifest. They are numbered as in ContentWatch.
struct PlacedFile {
    manifest::FileEntry entry;
    std::string on_disk;
    manifest::Readers readers = manifest::Readers::kAll;
    std::size_t first_piece = 0;
    std::size_t end_piece = 0;
    std::string signature;  ///< equal signatures mean equal bytes; empty for an empty file
};

std::vector<PlacedFile> place_files(const std::string& bytes, const manifest::Manifest& manifest,
                                    const fs::path& root) {
    const auto hashes = manifest::read_hashes(bytes, manifest.name).v1;
    std::vector<PlacedFile> files;
    files.reserve(manifest.files.size());
    std::uint64_t end = 0;
    for (const manifest::FileEntry& entry : manifest.files) {
        const std::uint64_t begin = std::exchange(end, end + entry.size);
        if (entry.pad || !entry.symlink.empty()) continue;
        PlacedFile& file = files.emplace_back();
        file.entry = entry;
        file.readers = manifest::readers_of(manifest.private_paths, entry.path);
        file.on_disk = file_path_text(manifest, entry, root);
        if (entry.size == 0 || hashes.empty()) continue;
        file.first_piece = begin / manifest.piece_size;
        file.end_piece = (end - 1) / manifest.piece_size + 1;
        file.signature =
            fmt::format("{} {} {} ", manifest.piece_size, begin % manifest.piece_size, entry.size);
        for (std::size_t piece = file.first_piece; piece < file.end_piece; ++piece)
            file.signature.append(hashes[piece].begin(), hashes[piece].end());
    }
    return files;
}

/// The files of a new release beside their counterparts in the earlier one.
class FilePairs {
  public:
    FilePairs(const std::string& bytes, const fs::path& root, const EarlierRelease& earlier)
        : manifest(manifest::parse_manifest(bytes, "the release")),
          files(place_files(bytes, manifest, root)),
          same(files.size()) {
        if (!earlier.verified) return;
        older = place_files(earlier.manifest,
                            manifest::parse_manifest(earlier.manifest, "the earlier release"), earlier.root);
        std::unordered_map<std::string_view, std::size_t> by_path;
        std::unordered_map<std::string_view, std::size_t> by_signature;
        for (std::size_t i = 0; i < older.size(); ++i) {
            by_path.emplace(older[i].entry.path, i);
            if (!older[i].signature.empty()) by_signature.emplace(older[i].signature, i);
        }
        for (std::size_t i = 0; i < files.size(); ++i) {
            const auto any = by_signature.find(files[i].signature);
            if (any == by_signature.end()) continue;
            const auto named = by_path.find(files[i].entry.path);
            const bool kept = named != by_path.end() && older[named->second].signature == files[i].signature;
            same[i] = kept ? named->second : any->second;
        }
    }

    /// Returns the pieces whose files all have a counterpart.
    [[nodiscard]] std::vector<bool> known_pieces() const {
        std::vector<bool> known(manifest.piece_count, false);
        for (const bool paired : {true, false})
            for (std::size_t i = 0; i < files.size(); ++i)
                if (same[i].has_value() == paired)
                    for (std::size_t piece = files[i].first_piece; piece < files[i].end_piece; ++piece)
                        known[piece] = paired;
        return known;
    }

    manifest::Manifest manifest;
    std::vector<PlacedFile> files;
    std::vector<PlacedFile> older;
    std::vector<std::optional<std::size_t>> same;  ///< for each of `files`, its position in `older`
};

/// Both names of a hard link have one mode, and a release's files are read-only.
bool has_final_mode(const PlacedFile& older, const PlacedFile& file, bool may_be_writable) {
    struct stat info {};
    return older.readers == file.readers && ::lstat(older.on_disk.c_str(), &info) == 0 &&
           (info.st_mode & manifest::denied_bits(file.readers)) == 0 &&
           (may_be_writable || (info.st_mode & (S_IWUSR | S_IWGRP | S_IWOTH)) == 0) &&
           ((info.st_mode & S_IXUSR) != 0) == file.entry.executable;
}

/// Leaves out the files behind a symbolic link, and those in a directory that another user has planted.
manifest::PathSet files_in_own_directories(const manifest::Manifest& wanted, const fs::path& root) {
    manifest::PathSet foreign = manifest::directories_of(wanted.files, {});
    std::erase_if(foreign, [&](std::string_view directory) {
        std::error_code missing;
        return is_directory(symlink_status(root / directory, missing)) && !is_untrusted(root / directory);
    });
    manifest::PathSet files;
    for (const manifest::FileEntry& file : wanted.files)
        if (!is_at_or_below(file.path, foreign)) files.insert(file.path);
    return files;
}

Error changed_while_shared(const fs::path& file) {
    return {ExitCode::kMismatch, file.string(), "changed while the next version was prepared from it",
            "stop the program that writes to it"};
}

std::vector<StampedFile> link_files(const FilePairs& pairs, const std::vector<bool>& known,
                                    const EarlierRelease& earlier, bool has_leftovers,
                                    const manifest::CreateProgressFunction& progress) {
    const ContentWatch& verified = earlier.verified.value();
    std::vector<StampedFile> linked;
    std::set<std::size_t> used;  // two files of one release never become one inode
    bool reflinks = true;
    std::string_view directory;
    for (std::size_t i = 0; i < pairs.files.size(); ++i) {
        if (!pairs.same[i]) continue;
        const PlacedFile& file = pairs.files[i];
        const PlacedFile& older = pairs.older[*pairs.same[i]];
        if (!progress({i, pairs.files.size()}))
            throw Error(ExitCode::kInterrupted, file.on_disk, "interrupted");
        const std::string_view parent = std::string_view(file.on_disk).substr(0, file.on_disk.rfind('/'));
        if (std::exchange(directory, parent) != parent) make_directories(parent);
        if (has_leftovers) unlink_files(file.on_disk);
        // Delivery renames a single file, which would set the ctime of the earlier release too.
        const bool may_link = !pairs.manifest.single_file && known[file.first_piece] &&
                              known[file.end_piece - 1] && has_final_mode(older, file, earlier.is_replaced);
        reflinks = reflinks && reflink_file(older.on_disk, file.on_disk);
        if (!reflinks) {
            if (may_link && used.insert(*pairs.same[i]).second &&
                add_hard_link(older.on_disk, file.on_disk) == 0) {
                // The delivery compares this stamp, which also shows a change since share_files() looked.
                linked.push_back({file.on_disk, verified.first_stamp(*pairs.same[i])});
                continue;
            }
            copy_file_start(older.on_disk, file.on_disk, file.entry.size, progress);
        }
        if (!verified.is_unchanged(*pairs.same[i], older.on_disk)) throw changed_while_shared(older.on_disk);
    }
    return linked;
}

}  // namespace

SharedFiles share_files(const std::string& manifest_bytes, const EarlierRelease& earlier, const fs::path& to,
                        const manifest::CreateProgressFunction& progress, const manifest::Manifest* wanted) {
    FilePairs pairs(manifest_bytes, to, earlier);
    manifest::PathSet part;
    if (wanted != nullptr && wanted->total_size < pairs.manifest.total_size)
        for (const manifest::FileEntry& file : wanted->files) part.insert(file.path);
    const auto is_unwanted = [&](const manifest::FileEntry& file) {
        return !part.empty() && !part.contains(file.path);
    };
    for (std::size_t i = 0; i < pairs.files.size(); ++i)
        if (is_unwanted(pairs.files[i].entry)) pairs.same[i].reset();
    std::vector<std::uint8_t> intact(pairs.older.size());
    for_each_index(intact.size(), [&](std::size_t i) {
        intact[i] = earlier.verified->is_unchanged(i, pairs.older[i].on_disk);
    });
    for (std::optional<std::size_t>& older : pairs.same)
        if (older && intact[*older] == 0) older.reset();
    SharedFiles shared{pairs.manifest, pairs.known_pieces(), {}, !std::ranges::contains(intact, 0)};
    shared.linked = link_files(pairs, shared.pieces, earlier, is_there(to), progress);
    shared.rest.files.clear();
    for (std::size_t i = 0; i < pairs.files.size(); ++i) {
        const PlacedFile& file = pairs.files[i];
        if (!pairs.same[i] || !shared.pieces[file.first_piece] || !shared.pieces[file.end_piece - 1])
            shared.rest.files.push_back(file.entry);
        else
            shared.sources.push_back(pairs.older[*pairs.same[i]].on_disk);
    }
    std::erase_if(shared.rest.files, is_unwanted);
    return shared;
}

SharedFiles share_intact_files(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                               const fs::path& root, const fs::path& to,
                               const manifest::CreateProgressFunction& progress) {
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes, root.string());
    if (manifest.info_hash_v1.empty()) return {wanted, std::vector<bool>(manifest.piece_count)};
    ContentWatch intact(manifest, root);
    const manifest::PathSet usable = files_in_own_directories(wanted, root);
    const std::vector<PlacedFile> files = place_files(manifest_bytes, manifest, root);
    auto [rewritten, skipped] = find_rewritten_files(manifest_bytes, manifest, root, {}, progress);
    for (std::size_t i = 0; i < files.size(); ++i) {
        const manifest::FileEntry& file = files[i].entry;
        const std::optional<FileStamp>& stamp = intact.first_stamp(i);
        if (stamp && stamp->size == file.size && usable.contains(file.path) && !rewritten.contains(file.path))
            continue;
        intact.distrust(i);
        for (std::size_t piece = files[i].first_piece + 1; piece + 1 < files[i].end_piece; ++piece)
            skipped[piece] = true;
    }
    const std::vector<bool> good = good_pieces(manifest_bytes, manifest, root, progress, skipped);
    for (std::size_t i = 0; i < files.size(); ++i)
        for (std::size_t piece = files[i].first_piece; piece < files[i].end_piece; ++piece)
            if (!good[piece]) intact.distrust(i);
    SharedFiles shared =
        share_files(manifest_bytes, {manifest_bytes, root, std::move(intact), true}, to, progress, &wanted);
    shared.earlier_is_intact = false;
    return shared;
}

std::uint64_t bytes_of_new_files(const std::string& manifest_bytes,
                                 const std::string& earlier_manifest_bytes) {
    const auto files_in = [](const std::string& bytes) {
        return place_files(bytes, manifest::parse_manifest(bytes, "a release"), {});
    };
    std::set<std::string> known;
    for (PlacedFile& file : files_in(earlier_manifest_bytes)) known.insert(std::move(file.signature));
    std::uint64_t bytes = 0;
    for (const PlacedFile& file : files_in(manifest_bytes))
        if (file.signature.empty() || !known.contains(file.signature)) bytes += file.entry.size;
    return bytes;
}

bool has_hard_links(const manifest::Manifest& manifest, const fs::path& root) {
    return std::ranges::any_of(manifest.files, [&](const manifest::FileEntry& file) {
        struct stat info {};
        return !file.pad && ::lstat(file_path(manifest, file, root).c_str(), &info) == 0 &&
               S_ISREG(info.st_mode) && info.st_nlink > 1;
    });
}

bool have_same_stamps(const std::vector<StampedFile>& files) {
    return std::ranges::all_of(files,
                               [](const auto& file) { return content_stamp(file.path) == file.stamp; });
}

void require_same_stamps(const std::vector<StampedFile>& files) {
    for_each_index(files.size(), [&](std::size_t at) {
        if (content_stamp(files[at].path) != files[at].stamp) throw changed_while_shared(files[at].path);
    });
}

std::vector<bool> verify_source(const std::string& manifest_bytes, const EarlierRelease& earlier,
                                const fs::path& root, const manifest::CreateProgressFunction& progress) {
    FilePairs pairs(manifest_bytes, root, earlier);
    for_each_index(pairs.files.size(), [&](std::size_t i) {
        if (pairs.same[i] && !earlier.verified->is_unchanged(*pairs.same[i], pairs.files[i].on_disk))
            pairs.same[i].reset();
    });
    return good_pieces(manifest_bytes, pairs.manifest, root, progress, pairs.known_pieces());
}

}  // namespace shoal::client
