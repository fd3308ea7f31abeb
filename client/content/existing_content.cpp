#include "client/content/existing_content.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>
#include <utility>

#include "common/base/error.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/verify.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

constexpr unsigned kAllCores = 0;

std::string summarise(const std::vector<manifest::FileDifference>& differences) {
    if (differences.empty()) return {};
    const std::string first = manifest::describe(differences.front());
    return differences.size() == 1 ? first
                                   : fmt::format("{}, and {} more differ", first, differences.size() - 1);
}

}  // namespace

bool is_there(const fs::path& path) {
    struct stat info {};
    return ::lstat(path.c_str(), &info) == 0;
}

fs::path file_path(const manifest::Manifest& manifest, const manifest::FileEntry& file,
                   const fs::path& path) {
    return manifest.single_file ? path : path / file.path;
}

std::string file_path_text(const manifest::Manifest& manifest, const manifest::FileEntry& file,
                           const fs::path& path) {
    return manifest.single_file ? path.native() : path.native() + '/' + file.path;
}

StampsByPath stamps_below(const manifest::Manifest& manifest, const fs::path& root,
                          const manifest::PathSet& skipped) {
    StampsByPath stamps;
    if (!is_there(root)) return stamps;
    for (const manifest::FileEntry& file : manifest.files) {
        std::string path = file_path_text(manifest, file, root);
        if (file.pad || skipped.contains(path)) continue;
        if (const auto stamp = stamp_of(path)) stamps.emplace(std::move(path), *stamp);
    }
    return stamps;
}

std::string tree_difference(const manifest::Manifest& manifest, const fs::path& path, manifest::Match match) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) return errno == ENOENT ? "it is missing" : "it cannot be read";
    if (manifest.single_file == S_ISDIR(info.st_mode)) {
        return manifest.single_file ? "it is a directory, not a file" : "it is not a directory";
    }
    return summarise(manifest::compare_tree(manifest, path, match));
}

std::string difference(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                       const fs::path& path, manifest::Match match,
                       const manifest::CreateProgressFunction& progress, manifest::PieceLayers* layers) {
    if (std::string shape = tree_difference(manifest, path, match); !shape.empty()) return shape;
    const auto report = manifest::verify_content(manifest_bytes, manifest.name, path, kAllCores, progress,
                                                 manifest::Match::kBytes);
    if (layers != nullptr) *layers = report.found_layers;
    if (report.matches()) return {};
    std::set<std::string_view> named;
    for (const manifest::FileEntry& file : manifest.files) named.insert(file.path);
    const bool some = manifest.files.size() < report.manifest.files.size();
    const manifest::FileDifference* first = nullptr;
    std::size_t count = 0;
    for (const manifest::FileDifference& file : report.files) {
        if (some && (named.count(file.path) == 0 || file.state == manifest::FileState::kUncertain)) continue;
        // Nobody knows whether it differs, and "other content" would have its owner replace what may be
        // right.
        if (file.read_error != 0)
            throw file_error((manifest.single_file ? path : path / file.path).string(), file.read_error);
        if (++count == 1) first = &file;
    }
    if (first == nullptr) return some ? "" : fmt::format("{} pieces differ", report.bad_pieces.size());
    return fmt::format("{} of {} files differ, first {}", count, manifest.files.size(),
                       manifest::describe(*first));
}

std::vector<PieceGroup> piece_groups(const manifest::Manifest& manifest) {
    std::vector<PieceGroup> groups;
    PieceGroup group;
    std::uint64_t end = 0;
    for (std::size_t i = 0; i < manifest.files.size(); ++i) {
        end += manifest.files[i].size;
        if (end % manifest.piece_size != 0 && i + 1 < manifest.files.size()) continue;
        group = {group.end_file, i + 1, group.end_piece,
                 (end + manifest.piece_size - 1) / manifest.piece_size};
        if (group.first_piece < group.end_piece) groups.push_back(group);
    }
    return groups;
}

hashing::Content content_of(const manifest::Manifest& manifest, const fs::path& root) {
    std::vector<hashing::ContentFile> files;
    files.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files)
        files.push_back({file_path_text(manifest, file, root), file.size, file.pad});
    return hashing::Content(std::move(files));
}

std::vector<bool> matching_pieces(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                                  const fs::path& root, std::vector<bool> skipped,
                                  const manifest::CreateProgressFunction& progress) {
    // Only the groups with a piece to read become part of the content, which may have few of many files.
    std::vector<hashing::ContentFile> files;
    std::vector<std::size_t> pieces;
    hashing::HashOptions options;
    for (const auto& [first_file, end_file, first_piece, end_piece] : piece_groups(manifest)) {
        const auto at = [&](std::size_t piece) {
            return skipped.begin() + static_cast<std::ptrdiff_t>(piece);
        };
        if (std::find(at(first_piece), at(end_piece), false) == at(end_piece)) continue;
        std::uint64_t end = first_piece * std::uint64_t{manifest.piece_size};
        for (std::size_t one = first_file; one < end_file; ++one) {
            const manifest::FileEntry& file = manifest.files[one];
            const std::uint64_t begin = std::exchange(end, end + file.size);
            files.push_back({file_path_text(manifest, file, root), file.size, file.pad});
            if (file.size > 0 && !file.pad && !is_there(files.back().path))
                std::fill(at(begin / manifest.piece_size), at((end - 1) / manifest.piece_size + 1), true);
        }
        for (std::size_t piece = first_piece; piece < end_piece; ++piece) pieces.push_back(piece);
        options.skipped.insert(options.skipped.end(), at(first_piece), at(end_piece));
    }
    std::vector<bool> matching(manifest.piece_count, false);
    if (!std::ranges::contains(skipped, false)) return matching;
    const hashing::Content content(std::move(files));
    options.piece_size = manifest.piece_size;
    options.on_unreadable = hashing::OnUnreadable::kMark;
    const hashing::PieceHashes found = hashing::hash_pieces(content, options, [&](std::uint64_t done) {
        return !progress || progress({done, content.size()});
    });
    const std::string_view expected = manifest::v1_hashes_of(manifest_bytes);
    constexpr std::size_t kHash = sizeof(hashing::Sha1Digest);
    for (std::size_t i = 0; i < pieces.size(); ++i)
        matching[pieces[i]] = !options.skipped[i] && !found.unreadable[i] &&
                              std::memcmp(found.sha1[i].data(), &expected.at(pieces[i] * kHash), kHash) == 0;
    return matching;
}

std::vector<bool> good_pieces(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                              const fs::path& path, const manifest::CreateProgressFunction& progress,
                              const std::vector<bool>& known) {
    if (!known.empty() && manifest.info_hash_v2.empty())
        return either(known, matching_pieces(manifest_bytes, manifest, path, known, progress));
    std::vector<bool> good(manifest.piece_count, false);
    if (!is_there(path)) return good;
    const auto report = manifest::verify_content(manifest_bytes, manifest.name, path, kAllCores, progress,
                                                 manifest::Match::kBytes);
    std::fill(good.begin(), good.end(), true);
    for (const manifest::PieceRange& range : report.bad_pieces) {
        for (std::uint32_t piece = range.first; piece <= range.last && piece < good.size(); ++piece) {
            good[piece] = false;
        }
    }
    return good;
}

std::vector<bool> either(std::vector<bool> pieces, const std::vector<bool>& others) {
    for (std::size_t piece = 0; piece < others.size(); ++piece)
        if (others[piece]) pieces[piece] = true;
    return pieces;
}

std::uint64_t missing_space(const manifest::Manifest& manifest, const fs::path& path) {
    constexpr std::uint64_t kStatBlock = 512;  // the unit of st_blocks, whatever the file system's own
    const bool begun = is_there(path);
    std::uint64_t missing = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || !file.symlink.empty()) continue;
        struct stat info {};
        std::uint64_t held = 0;
        if (begun && ::stat(file_path_text(manifest, file, path).c_str(), &info) == 0) {
            held = static_cast<std::uint64_t>(info.st_blocks) * kStatBlock;
        }
        missing += file.size - std::min(file.size, held);
    }
    return missing;
}

}  // namespace shoal::client
