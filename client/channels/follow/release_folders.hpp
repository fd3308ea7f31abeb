#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "client/daemon/api/channels.hpp"
#include "client/receive/update/directories.hpp"

namespace shoal::daemon {

/// A channel's folder on a machine that follows it:
///
///     current     a relative link to the files of the current release: "43/today"; or a folder, as below
///     42/ 43/     a folder a release, read-only from when it is complete
///     42.extra/   files that others wrote into that release
///     .gone-41/   one that is being deleted
///
/// With Placement::kExchange no reader needs to follow a link: `current` is a folder with hard links to the
/// release's files. At a switch it is exchanged for that of the next release, and stays for who has it open:
///
///     .tree-42/   what `current` was with release 42, and will be again
///     .linked-977 a symbolic link to "42": the release of the tree with that inode. Releases share files, so
///                 the files alone do not show it.
///
/// Throws Error (kFileSystem).
class ReleaseFolders {
  public:
    explicit ReleaseFolders(std::filesystem::path folder, Placement placement = Placement::kLink)
        : folder_(std::move(folder)), placement_(placement) {}

    /// Makes the folder where it is missing. Also an Error where `current` is neither a link nor a folder
    /// that point_to() made.
    void open() const;

    [[nodiscard]] std::filesystem::path path(std::string_view below) const { return folder_ / below; }
    [[nodiscard]] std::filesystem::path link() const { return folder_ / "current"; }

    /// ".tree-42" for "42".
    [[nodiscard]] static std::string tree_name(std::string_view release);
    /// "43/today"; empty: `current` is no link.
    [[nodiscard]] std::string link_target() const;
    /// @param content  below the folder: "43/today"
    [[nodiscard]] bool is_current(std::string_view content) const;
    /// In one step: who opens `current` finds the old release or the new one. On the disk when it returns.
    void point_to(std::string_view content) const;

    /// Returns the first of "43", "43-750a08fd", "43-750a08fd-2" and so on that is neither on the disk nor
    /// taken.
    [[nodiscard]] std::string free_name(std::int64_t number, std::string_view digest,
                                        const std::function<bool(const std::string&)>& is_taken) const;
    void make(std::string_view release) const;
    /// Nobody may write to it any more, but for root.
    void make_read_only(std::string_view release) const;
    /// Files that have another name stay read-only, because another release may share them.
    void make_writable(std::string_view release) const;

    /// Whether a file system is mounted inside it.
    [[nodiscard]] bool contains_mount(std::string_view release) const;
    /// Whether the manifest has a file, by its path below the release's directory.
    using Lists = std::function<bool(std::string_view)>;
    /// Out of sight at once; the caller deletes what it returns. Empty: it was not there. Files that it does
    /// not list, or that were written after it became read-only, first move to "43.extra".
    /// @param lists  null if the manifest is not known
    [[nodiscard]] std::filesystem::path hide(std::string_view release, const Lists& lists = nullptr) const;
    /// Deletes a link or a tree of hard links. Files that have no other name move to "current.extra".
    void delete_tree(const std::filesystem::path& tree) const;
    /// What a daemon that was killed has left hidden.
    [[nodiscard]] std::vector<std::filesystem::path> hidden() const;
    void remove_stale_markers() const;

  private:
    void keep_foreign_files(std::string_view release, const struct stat& directory, const Lists& lists) const;
    /// Moves the files of a tree that have no other name to NAME.extra.
    void keep_single_files(const std::filesystem::path& tree, std::string_view name) const;
    void move_aside(const std::filesystem::path& root, const std::vector<std::string>& paths,
                    std::string_view name) const;
    void point_link_to(std::string_view content) const;
    void put_tree_of(std::string_view content) const;
    /// `next` becomes `current`, and what that was is called `next` then. False: there was none.
    [[nodiscard]] bool exchange(const std::filesystem::path& next) const;
    /// What has left its place as `current`, at `old`, is kept under its release's name, or deleted.
    void put_away(const std::filesystem::path& old) const;
    /// The name of the release whose files a tree shows; empty: none of those here.
    [[nodiscard]] std::string release_of(const std::filesystem::path& tree) const;
    /// Where the name of a tree's release is recorded.
    [[nodiscard]] std::filesystem::path tree_marker(const std::filesystem::path& tree) const;
    [[nodiscard]] std::string marked_release(const std::filesystem::path& tree) const;
    void mark_tree(const std::filesystem::path& tree, const std::string& release) const;

    std::filesystem::path folder_;
    Placement placement_;
};

using client::delete_all;

}  // namespace shoal::daemon
