#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_stamp.hpp"
#include "manifest/manifest.hpp"
#include "manifest/path_filter.hpp"

namespace shoal::manifest {

enum class Symlinks {
    kSkip,    ///< left out, with a warning
    kFollow,  ///< taken for what they point to
    /// Recorded as symbolic links (BEP 47). One that leaves the content is an error, except for the links of
    /// a Hugging Face snapshot into its blobs, which are followed.
    kKeep,
    kFollowOutside  ///< like kKeep, but every link that leaves the content is followed
};

struct WalkedFile {
    std::string path;     ///< below the root, '/'-separated; the file's own name for a single file
    std::string on_disk;  ///< where to open it; empty for a file on a server
    std::uint64_t size = 0;
    std::int64_t modified = 0;  ///< nanoseconds since 1970: a change while hashing shows here
    std::uint64_t inode = 0;    ///< another file in its place shows here
    bool executable = false;
    std::string symlink;       ///< with kKeep: the target, below the root
    std::int64_t changed = 0;  ///< the ctime, in nanoseconds since 1970
    /// Differs whenever the bytes may differ. The hashes of a file without a version are not cached.
    std::string version;
    std::string web_seed;  ///< a URL from which every host can read it (BEP 19); may be empty
    std::uint64_t device = 0;
    std::uint32_t mode = 0;  ///< st_mode
    bool followed = false;   ///< `on_disk` is a symbolic link to the file
    bool cached = false;     ///< see mark_cached()

    [[nodiscard]] FileStamp stamp() const { return {size, inode, modified, changed}; }
    /// Ignores the ctime and the version, which a new hard link changes too.
    bool operator==(const WalkedFile& other) const {
        return path == other.path && stamp().is_same_version(other.stamp()) && mode == other.mode &&
               symlink == other.symlink;
    }
};

struct Walk {
    bool single_file = false;
    std::vector<WalkedFile> files;        ///< in the order of path_less
    std::vector<TreeEntry> tree_entries;  ///< in the same order
    std::vector<std::string> warnings;
};

struct WalkOptions {
    PathFilter filter;
    Symlinks symlinks = Symlinks::kSkip;
    std::vector<std::filesystem::path> ignore;  ///< files never taken, such as the manifest being written
    /// Paths below the root to take instead of everything. What they name is taken as it is, what lies below
    /// a folder among them goes through the filter.
    std::optional<std::vector<std::string>> only;
    /// Records empty directories and the exact text of links, and refuses special files instead of skipping
    /// them.
    bool whole_tree = false;
    /// Leaves out entries that vanish during the walk, and with a warning unreadable directories and entries
    /// that no manifest may hold.
    bool skip_unsendable = false;
    /// Warns about each pattern that matches no path outside the excluded directories.
    bool warn_unmatched = false;
};

/// Counts the paths that are left out for one reason.
class LeftOut {
  public:
    /// @param what  a noun for count_of()
    LeftOut(const char* what, const char* why) : what_(what), why_(why) {}

    void add(const std::string& path);
    [[nodiscard]] std::size_t count() const { return count_; }
    /// Appends one warning that names the first path, unless nothing was left out.
    void report(std::vector<std::string>& warnings) const;

    static LeftOut links() { return {"symbolic link", "left out, see --symlinks"}; }
    static LeftOut special_files() { return {"special file", "left out: only regular files can be shared"}; }
    static LeftOut dot_files() { return {"dot file", "left out, see --hidden"}; }

  private:
    const char* what_;
    const char* why_;
    std::size_t count_ = 0;
    std::string first_;
};

/// The error for a socket, FIFO or device in a whole tree.
Error special_file_error(const std::string& on_disk);

/// Finds what is below `root`, or `root` itself where it is a file. Throws Error (kFileSystem) for what can't
/// be read and for names that no manifest may hold.
Walk walk_content(const std::filesystem::path& root, const WalkOptions& options);

/// Checks whether `root` is in the `snapshots` directory of a Hugging Face cache and `link` points to a file
/// in the `blobs` directory beside that.
bool is_hugging_face_blob(const std::filesystem::path& root, const std::filesystem::path& link);

/// Takes a walk that has all its links among the tree entries, and adds to its files those links that other
/// clients can create. libtorrent replaces any other link by a link to itself. A link remains a tree entry
/// only if the file list cannot give its exact text. Warns about links whose target is left out.
void separate_links(Walk& walk, const std::filesystem::path& root);

}  // namespace shoal::manifest
