#pragma once

#include <filesystem>
#include <memory>

#include "common/posix/file_lock.hpp"
#include "sources/content_source.hpp"

namespace shoal::client {

/// This machine's copy of a source on a server, which may be incomplete. Its directory holds:
///
///     lock
///     state        the version of each file, and how much of it is on stable storage
///     files/NAME   the content
///
/// A complete file is never written again, so others may link to it. The functions throw Error (kFileSystem).
class LocalCopy {
  public:
    struct Progress {
        std::uint64_t bytes = 0;  ///< from the start of the file
        bool verified = false;
    };
    struct File {
        manifest::WalkedFile listed;
        std::string on_disk;
        std::uint64_t inode = 0;
        std::int64_t modified = 0;  ///< when its download began; it has this time again once it is complete
        Progress stored{};
    };

    /// Creates and locks the directory, and finds out which of the listed files it has.
    /// @param wait  is called while another process has the directory, and throws to give up
    LocalCopy(std::filesystem::path directory, std::shared_ptr<const sources::ContentSource> source,
              manifest::Walk listing, const std::function<void()>& wait);
    LocalCopy(const LocalCopy&) = delete;
    LocalCopy& operator=(const LocalCopy&) = delete;
    /// Deletes the directory if it holds no downloaded byte.
    ~LocalCopy();

    [[nodiscard]] const sources::ContentSource& source() const { return *source_; }
    [[nodiscard]] const std::filesystem::path& directory() const { return directory_; }
    [[nodiscard]] const std::filesystem::path& content() const { return content_; }
    [[nodiscard]] const std::vector<File>& files() const { return files_; }
    [[nodiscard]] std::uint64_t total_bytes() const;
    [[nodiscard]] std::uint64_t missing_bytes() const;
    /// It has exactly the listed files, and they are verified.
    [[nodiscard]] bool is_current() const;

    /// Deletes what is not listed or outdated, and creates the missing files at their full size, as holes.
    void lay_out();
    /// Flushes the files whose progress has changed, and then records it.
    void store(const std::vector<Progress>& progress);
    /// The next download checks all digests again, and replaces the files that have none.
    void distrust();
    /// Renames the complete content, which ends this copy. `replace` applies only to a single file.
    void move_to(const std::filesystem::path& place, bool replace);

    /// Deletes the directory of another copy, unless that is in use.
    static bool try_remove(const std::filesystem::path& directory);
    /// Whether a published release is served from a snapshot in the directory.
    static bool is_served(const std::filesystem::path& directory);

  private:
    void load_state();
    void save_state() const;
    [[nodiscard]] std::vector<std::filesystem::path> outdated_paths() const;

    std::filesystem::path directory_;
    std::shared_ptr<const sources::ContentSource> source_;
    std::filesystem::path content_;
    std::vector<File> files_;
    std::vector<manifest::TreeEntry> links_;
    FileLock lock_;
    bool laid_out_ = false;
    bool discarded_ = false;
};

/// Gives a file its `modified` time. Throws Error (kFileSystem).
void restore_time(const LocalCopy::File& file);

}  // namespace shoal::client
