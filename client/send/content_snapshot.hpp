#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "client/content/file_copy.hpp"
#include "common/posix/file_lock.hpp"
#include "manifest/content_walk.hpp"

namespace shoal::client {

/// A copy of content that shares its blocks (reflinks), so that it takes no time and no space, and the
/// original may be written to while the copy is hashed and served. It stands beside the original:
///
///     .shoal-snapshot-XXXXXX/NAME      the file or folder
///     .shoal-snapshot-XXXXXX/served    only where a daemon serves it; written anew with each publication
///
/// Its maker locks the folder for as long as it runs, and deletes it at its end unless a daemon goes on with
/// it.
class ContentSnapshot {
  public:
    using CloneFile = std::function<bool(int from, int to)>;  ///< as clone_file()
    /// Returns a copy of the file in an earlier snapshot, or an empty path. The new snapshot links to it,
    /// which shows a daemon that it has verified the file already.
    using EarlierCopy = std::function<std::filesystem::path(const manifest::WalkedFile&)>;

    /// Where take_selected() gets a file: the first of these that is given, or else the source.
    struct FileSource {
        std::filesystem::path earlier;  ///< see EarlierCopy
        const std::string* bytes = nullptr;
        bool copy = false;  ///< forbids a hard link to the source
    };
    using ChooseSource = std::function<FileSource(const manifest::WalkedFile&)>;

    /// Null where the file system cannot, and where somebody may still be writing the content: then it is to
    /// be served from where it is.
    /// @param walk  made with `options`
    /// @param warn  is told why there is none where one was to be expected
    static std::unique_ptr<ContentSnapshot> take(const std::filesystem::path& content,
                                                 const manifest::WalkOptions& options,
                                                 const manifest::Walk& walk,
                                                 const std::function<void(const std::string&)>& warn,
                                                 const CloneFile& clone = clone_file,
                                                 const EarlierCopy& earlier = nullptr);
    /// Takes the files of `walk` as reflinks, or else as hard links, or else as copies. A hard link protects
    /// against deletion and replacement, but not against writes. The snapshot is inside `content` if that is
    /// a mount point or its parent is read-only. Throws Error (kFileSystem).
    static std::unique_ptr<ContentSnapshot> take_selected(const std::filesystem::path& content,
                                                          const manifest::Walk& walk,
                                                          const ChooseSource& choose);
    ContentSnapshot(const ContentSnapshot&) = delete;
    ContentSnapshot& operator=(const ContentSnapshot&) = delete;
    ~ContentSnapshot();

    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    [[nodiscard]] const std::filesystem::path& content() const { return content_; }
    /// It stays when its maker ends.
    void leave() { left_ = true; }

    /// Is this the name of a snapshot's folder?
    static bool is_folder(const std::filesystem::path& folder);
    /// Notes in a snapshot's folder that a daemon serves it. Throws Error (kFileSystem).
    static void note_served(const std::filesystem::path& folder);
    /// When that was noted last; the beginning of time where it never was.
    static std::filesystem::file_time_type served_since(const std::filesystem::path& folder);
    /// What cannot be deleted stays.
    static void remove(const std::filesystem::path& folder);
    /// Deletes the snapshots in `folder` that were left by makers which were killed.
    /// @param served  does a daemon still serve this one? Asked only where that was noted
    static void remove_leftovers(const std::filesystem::path& folder,
                                 const std::function<bool(const std::filesystem::path&)>& served);

  private:
    ContentSnapshot(std::filesystem::path folder, std::filesystem::path content, FileLock lock);
    static std::unique_ptr<ContentSnapshot> make_in(const std::filesystem::path& directory,
                                                    const std::filesystem::path& content);
    /// Creates the directories and links, and calls `put` for each regular file.
    void fill(
        const std::filesystem::path& content, const manifest::Walk& walk,
        const std::function<void(const manifest::WalkedFile&, const std::filesystem::path& to)>& put) const;

    std::filesystem::path folder_;
    std::filesystem::path content_;
    FileLock lock_;
    bool left_ = false;
};

}  // namespace shoal::client
