#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "manifest/chmod_rules.hpp"
#include "manifest/content_walk.hpp"
#include "manifest/manifest.hpp"

namespace shoal::hashing {
struct HashOptions;
struct PieceHashes;
}  // namespace shoal::hashing

/// Making a manifest from a file or folder.
namespace shoal::manifest {

struct HashCache;

enum class Format { kV1, kHybrid, kV2 };

inline constexpr std::uint32_t kDefaultPieceSize = 5u << 20;    // v1
inline constexpr std::uint32_t kDefaultV2PieceSize = 4u << 20;  // v2 and hybrid need a power of two

struct CreateOptions {
    std::filesystem::path content;
    std::string name;  ///< empty: the content's own file name
    Format format = Format::kV1;
    std::optional<std::uint64_t> piece_size;         ///< bytes; without: 5 MiB (v1) or 4 MiB (v2, hybrid)
    std::vector<std::vector<std::string>> trackers;  ///< tiers
    std::vector<std::string> web_seeds;
    std::vector<std::string> dht_nodes;  ///< "HOST:PORT"
    bool is_private = false;
    std::string comment;
    std::string source;
    std::string ssl_ca;  ///< PEM: only peers with a certificate of this authority may have the content
    std::vector<std::string> include;  ///< globs on the path below the root; empty: all
    std::vector<std::string> exclude;
    std::vector<std::string> allow_open;           ///< globs for refuse_open_files()
    bool hidden = false;                           ///< also files and folders whose name starts with a dot
    Symlinks symlinks = Symlinks::kSkip;           ///< inside the content; `content` itself may be one
    bool executable = false;                       ///< record which files are executable (BEP 47)
    bool whole_tree = false;                       ///< see WalkOptions
    bool warn_unmatched = false;                   ///< see WalkOptions
    std::vector<std::filesystem::path> ignore;     ///< files never taken: the manifest being written
    std::optional<std::vector<std::string>> only;  ///< paths below `content` to take instead of all
    std::vector<std::string> similar;              ///< info-hashes, 20 raw bytes each (BEP 38)
    std::vector<std::string> collections;          ///< BEP 38
    bool chunk_index = false;                      ///< see chunk_index_of()
    std::optional<std::int64_t> date;  ///< seconds since 1970; without: no date, so that bytes reproduce
    unsigned threads = 0;              ///< 0: as many as the machine has cores
    /// The index describes only the groups of the HashCache that are cut already or have changed. The chunks
    /// of the others have an id of zeros.
    bool partial_index = false;
    bool lint = true;  ///< warn about what other clients may not accept
    EmptyContent empty = EmptyContent::kRefuse;
    /// The content is not walked again after hashing, so that a file which appears meanwhile is no error.
    bool listed_only = false;
    bool record_private = true;  ///< see PrivatePaths
    ChmodRules chmod;            ///< applies to the permissions of the content before they are recorded
};

struct CreateProgress {
    std::uint64_t bytes_done = 0;
    std::uint64_t bytes_total = 0;
};

/// Called a few times a second from one thread; returning false abandons the work (Error kInterrupted).
using CreateProgressFunction = std::function<bool(const CreateProgress&)>;

struct CreatedManifest {
    std::string bytes;  ///< the .torrent
    std::vector<std::string> warnings;
    std::string info_hash_v1;      ///< 40 hex digits; empty for v2
    std::string info_hash_v2;      ///< 64 hex digits; empty for v1
    std::uint64_t total_size = 0;  ///< bytes of content, padding left out
    Manifest parsed{};
};

/// Everything that can be judged without looking at the content. Throws Error (kUsage).
void check_options(const CreateOptions& options);

/// The size asked for, or the format's default. Throws Error (kUsage) that names the nearest right sizes.
std::uint32_t choose_piece_size(const CreateOptions& options);

/// What create_manifest would do, without reading the content.
struct CreatePlan {
    std::string name;
    bool single_file = false;
    Format format = Format::kV1;
    std::uint32_t piece_size = 0;
    std::uint64_t piece_count = 0;
    std::uint64_t total_size = 0;  ///< bytes of content, padding left out
    std::uint64_t pad_size = 0;    ///< bytes of padding (hybrid)
    std::vector<FileEntry> files;  ///< with padding, in content order
    std::vector<TreeEntry> tree_entries;
    PrivatePaths private_paths;
    std::vector<std::string> warnings;
};

/// Which files of `content` the manifest takes, with `ignore` and `only`.
WalkOptions walk_options(const CreateOptions& options);

/// Walks the content again, or with `listed_only` checks the listed files that have bytes. Throws Error
/// (kFileSystem) with the first file that differs from `before`.
void check_unchanged(const CreateOptions& options, const Walk& before);

/// Throws as create_manifest does.
CreatePlan plan_manifest(const CreateOptions& options);

/// The name that the manifest will have: `name`, or else the content's own. Throws Error (kUsage) where no
/// manifest may hold it.
std::string choose_name(const CreateOptions& options);

/// Hashes the content and returns the manifest. The same content gives the same bytes on any machine.
/// Throws Error: kUsage for options that cannot be met, kFileSystem for content that can't be read or that
/// changed while it was hashed.
CreatedManifest create_manifest(const CreateOptions& options, const CreateProgressFunction& progress);

/// The same for a walk of `options.content` that the caller has made, and without check_options().
/// @param cache  for v1 only: pads groups of files, and reads only what it lacks (file_groups.hpp)
CreatedManifest create_manifest(const CreateOptions& options, const Walk& walk,
                                const CreateProgressFunction& progress, HashCache* cache = nullptr);

/// Marks the files whose hashes the cache has. create_manifest() then takes the walk's word for those, and
/// checks only the others for changes.
void mark_cached(const CreateOptions& options, Walk& walk, const HashCache& cache);

/// Makes the cache forget the unfinished hashes that depend on more than the first `valid_bytes` of a file.
void limit_unfinished(const CreateOptions& options, const Walk& walk, const HashCache& cache,
                      const std::function<std::uint64_t(const WalkedFile&)>& valid_bytes);

/// The hashes that a manifest with these options needs.
hashing::HashOptions hash_options(const CreateOptions& options);

/// The manifest of a single file of `size` bytes whose pieces are hashed already, as `format` needs them.
/// `content` is not looked at, `name` must be given.
CreatedManifest create_manifest_from_hashes(const CreateOptions& options, std::uint64_t size,
                                            const hashing::PieceHashes& hashes);

}  // namespace shoal::manifest
