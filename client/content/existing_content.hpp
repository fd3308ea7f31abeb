#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/posix/file_stamp.hpp"
#include "hashing/content.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

/// Comparing what is on disk already with a manifest.
namespace shoal::client {

/// Is anything at all there, be it a dangling link?
bool is_there(const std::filesystem::path& path);

/// Describes how `path` differs from the manifest as far as stat(2) can tell, or returns an empty string.
std::string tree_difference(const manifest::Manifest& manifest, const std::filesystem::path& path,
                            manifest::Match match);

/// Empty where `path` matches the content; otherwise what differs, in a few words ("3 of 12 files differ,
/// first models/a.bin has other content"). Sizes are looked at first, so that other content is told quickly.
/// `manifest` may name fewer files than `manifest_bytes`: then only they matter, and bytes that share a piece
/// with a file that is not there can't be told. Throws Error (kFileSystem) where a read fails.
/// @param layers  receives the piece layers that the manifest lacks; may be null
std::string difference(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                       const std::filesystem::path& path, manifest::Match match,
                       const manifest::CreateProgressFunction& progress,
                       manifest::PieceLayers* layers = nullptr);

/// A run of the files of a v1 manifest, with padding, that shares no piece with any other file.
struct PieceGroup {
    std::size_t first_file = 0;
    std::size_t end_file = 0;
    std::size_t first_piece = 0;
    std::size_t end_piece = 0;
};
/// Returns the shortest such runs that have a piece.
std::vector<PieceGroup> piece_groups(const manifest::Manifest& manifest);

/// Returns the files of a v1 manifest below `root`, with its padding.
hashing::Content content_of(const manifest::Manifest& manifest, const std::filesystem::path& root);

/// Returns for each piece of a v1 manifest whether it was read and matches. It reads neither the `skipped`
/// pieces nor those of a missing file.
std::vector<bool> matching_pieces(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                                  const std::filesystem::path& root, std::vector<bool> skipped,
                                  const manifest::CreateProgressFunction& progress);

/// Returns the union of two sets of pieces. The second may be shorter.
std::vector<bool> either(std::vector<bool> pieces, const std::vector<bool>& others);

/// One element a piece: does it match? All false where nothing is there.
/// @param known  pieces of a v1 manifest that need not be read; empty: none
std::vector<bool> good_pieces(const std::string& manifest_bytes, const manifest::Manifest& manifest,
                              const std::filesystem::path& path,
                              const manifest::CreateProgressFunction& progress,
                              const std::vector<bool>& known = {});

/// Bytes that the content will still take on its file system; sparse files count what they hold.
std::uint64_t missing_space(const manifest::Manifest& manifest, const std::filesystem::path& path);

using StampsByPath = std::unordered_map<std::string, FileStamp>;

/// Returns the stamps of the manifest's files that exist below `root`, by their file_path_text().
/// @param skipped  paths on disk to leave out
StampsByPath stamps_below(const manifest::Manifest& manifest, const std::filesystem::path& root,
                          const manifest::PathSet& skipped = {});

/// The path on disk of a file of the manifest, `path` being where the content's root is.
std::filesystem::path file_path(const manifest::Manifest& manifest, const manifest::FileEntry& file,
                                const std::filesystem::path& path);
/// The same without the cost of splitting it into components, for loops over thousands of files.
std::string file_path_text(const manifest::Manifest& manifest, const manifest::FileEntry& file,
                           const std::filesystem::path& path);

}  // namespace shoal::client
