#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/posix/file_stamp.hpp"
#include "manifest/content_walk.hpp"
#include "manifest/manifest.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {

/// The name of a snapshot's directory begins with this.
inline constexpr const char* kSnapshotPrefix = ".shoal-snapshot-";

struct StampedFile {
    std::string path;
    std::optional<FileStamp> stamp;  ///< from content_stamp()
};

/// The result refers to the strings of `files`.
manifest::PathSet path_set(const std::vector<StampedFile>& files);

/// Notices by stat(2) that somebody writes to complete content, replaces or removes it, while it is served.
/// What it notices may be harmless (a new link to a file, other permissions): only reading tells.
/// This process's own hard links are not noticed. In a snapshot, whose files the publisher links and unlinks,
/// ctimes are ignored.
class ContentWatch {
  public:
    /// As it is now is as it should be.
    /// @param path  the content's root
    /// @param directories  also notice entries that are added to or removed from the directories
    ContentWatch(const manifest::Manifest& manifest, const std::filesystem::path& path,
                 bool directories = false);
    /// Starts from the state that the walk of `path` saw, without reading it again.
    ContentWatch(const manifest::Walk& walk, const std::filesystem::path& path);

    /// Prepares for a rename of the files to `new_root`. Where `stays` holds for a path, the file that is
    /// already there is watched instead.
    void move_to(const std::filesystem::path& new_root, const std::function<bool(const std::string&)>& stays);
    /// For a watch of some files of this manifest: numbers them as among all, of which it trusts no other.
    void widen_to(const manifest::Manifest& manifest);
    /// This process is about to rename the files or to change their modes.
    void expect_new_ctimes() { expects_new_ctimes_ = true; }
    /// Makes changed() also report the files that have changed since the start of `earlier`.
    /// @param earlier  has some or all of the same files, in the same order
    void extend_back_to(const ContentWatch& earlier);

    /// The first file that is not as it was, and what is seen of that ("/srv/model.bin was written to");
    /// empty: none. Goes on where the last call ended.
    /// @param most  files to look at
    std::string changed(std::size_t most);
    /// Makes changed() skip the files that were empty, and so are in no piece.
    void ignore_empty_files() { ignores_empty_ = true; }
    /// Returns whether a file was written to or replaced. Missing files, new links and modes do not count.
    [[nodiscard]] bool has_other_version() const;
    /// Checks that `path` leads to the inode that this file had at the start, and that it has not changed.
    /// @param file  counts the manifest's files without padding and symbolic links
    [[nodiscard]] bool is_unchanged(std::size_t file, const std::string& path) const;
    /// Makes is_unchanged() false for this file.
    void distrust(std::size_t file) { files_.at(file).stamp.reset(); }
    /// The stamp that this file had at the start.
    [[nodiscard]] const std::optional<FileStamp>& first_stamp(std::size_t file) const {
        return files_.at(file).stamp;
    }
    /// Of the names, sizes, inodes and times of modification as they were at the start: another one after a
    /// restart says that somebody was there meanwhile. Never 0.
    [[nodiscard]] std::uint64_t mark() const;
    /// The latest ctime of the files at the start, which mark() leaves out.
    [[nodiscard]] std::int64_t last_change_ns() const;
    [[nodiscard]] std::size_t files() const { return files_.size(); }

  private:
    struct File {
        std::string path;  ///< below the root; empty where that is the file
        std::optional<FileStamp> stamp;
    };
    [[nodiscard]] std::string on_disk(const File& file) const;
    [[nodiscard]] std::optional<FileStamp> stamp(const std::string& path, bool follow = false) const;

    std::string root_;  ///< a path keeps all its parts beside it, for each torrent
    bool in_snapshot_;
    bool expects_new_ctimes_ = false;
    bool ignores_empty_ = false;
    std::vector<File> files_;
    std::size_t marked_ = 0;  ///< the first of them; the others are directories
    std::size_t next_ = 0;
};

}  // namespace shoal::client
