#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace shoal::client {

/// Versions of the entries of a tree. A file is no longer in the set once it is renamed, replaced or written
/// to. A directory is identified by its path alone.
class FileSet {
  public:
    /// Returns an empty set for another format, and drops an entry that is cut off.
    static FileSet decode(std::string_view bytes);
    /// Returns an empty set if the file cannot be read.
    static FileSet load(const std::filesystem::path& file);
    /// The line "shoal files 1", then for each entry "INODE,SIZE,SECONDS.NANOSECONDS PATH" or "d PATH" and a
    /// NUL.
    [[nodiscard]] std::string encode() const;
    /// Writes a file for its owner alone, in a private directory. Throws Error (kFileSystem).
    void save(const std::filesystem::path& file) const;

    void add(std::string_view path, const struct stat& status);
    /// Adds the entries of `other` whose path is accepted.
    void add_if(const FileSet& other, const std::function<bool(std::string_view)>& accept);
    void add_all(const FileSet& other) { entries_.insert(other.entries_.begin(), other.entries_.end()); }
    [[nodiscard]] bool contains(std::string_view path, const struct stat& status) const;

  private:
    std::set<std::string> entries_;
};

}  // namespace shoal::client
