#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "manifest/manifest.hpp"

/// The definition of "the same tree", apart from the bytes of the files, which verify.hpp compares.
namespace shoal::manifest {

/// How closely content on disk must match a manifest.
enum class Match {
    kBytes,   ///< Every file that has bytes is present. That is enough to serve the content.
    kTree,    ///< Empty files, empty directories, symbolic links and executable bits match too.
    kListed,  ///< In addition, links have their exact text, and no symbolic link replaces a file.
    kExact    ///< In addition, nothing else is present.
};

/// Neighbouring pieces, both ends included.
struct PieceRange {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    bool operator==(const PieceRange&) const = default;
};

enum class FileState {
    kMissing,
    kUnreadable,
    kWrongSize,  ///< its pieces are compared as far as they go
    kDiffers,    ///< of the right size, but not these bytes; or not this link or directory
    kUncertain,  ///< right as far as can be told: its bad pieces are shared with a file of the states above
    kWrongMode,  ///< its executable bit differs
    kExtra       ///< the manifest does not list it
};

struct FileDifference {
    std::string path;  ///< as in the manifest
    FileState state = FileState::kDiffers;
    std::string detail;              ///< "is 10 bytes, should be 12"; may be empty
    std::vector<PieceRange> pieces;  ///< the bad ones that hold bytes of this file
    int read_error = 0;              ///< errno where it looks right from outside, and reading it failed
};

/// Returns a phrase such as "bin/run is not executable".
std::string describe(const FileDifference& difference);

/// The views point into the entries that the set was made from.
using PathSet = std::unordered_set<std::string_view>;

/// Returns every directory below the root that these entries name or imply.
PathSet directories_of(const std::vector<FileEntry>& files, const std::vector<TreeEntry>& entries);

/// Returns false on the file systems that may report one mode for all files, whatever chmod(2) has set.
bool stores_modes(const std::filesystem::path& path);

/// Checks that a readable regular file of the right size is at `on_disk`. Symbolic links are followed.
std::optional<FileDifference> compare_file(const FileEntry& file, const std::filesystem::path& on_disk);

/// Compares everything but the bytes. `root` is the content's own file or directory. Executable bits are
/// ignored on file systems that do not store them.
std::vector<FileDifference> compare_tree(const Manifest& manifest, const std::filesystem::path& root,
                                         Match match);

/// Lists what is below `root` and not in the manifest, in order. An extra directory counts once.
std::vector<std::string> extra_paths(const Manifest& manifest, const std::filesystem::path& root);

}  // namespace shoal::manifest
