#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/receive/replacement/entry_status.hpp"

namespace shoal::client {

/// Versions of the entries of a tree. A file is no longer in the set once it is renamed, replaced or written
/// to. A directory is identified by its path alone. The set also holds digests of verified files.
class FileSet {
  public:
    /// Returns an empty set for another format, and drops an entry that is cut off.
    static FileSet decode(std::string_view bytes);
    /// Returns an empty set if the file cannot be read.
    static FileSet load(const std::filesystem::path& file);
    /// The line "shoal files 1", then for each entry "INODE,SIZE,SECONDS.NANOSECONDS PATH", "d PATH" or "v
    /// DIGEST", and a NUL. Entries may repeat.
    [[nodiscard]] std::string encode() const;
    /// Writes a file for its owner alone, in a private directory. Throws Error (kFileSystem).
    void save(const std::filesystem::path& file) const;

    void add(std::string_view path, const EntryStatus& status);
    /// Adds the entries of `other` whose path is accepted.
    void add_if(const FileSet& other, const std::function<bool(std::string_view)>& accept);
    [[nodiscard]] bool contains(std::string_view path, const EntryStatus& status) const;
    void add_digest(const std::string& digest) { entries_.append("v " + digest).push_back('\0'); }
    [[nodiscard]] bool contains_digest(const std::string& digest) const {
        return has_entry(digests_, "v " + digest);
    }
    /// Drops the files if the set has another source, and keeps its digests. A set without a source keeps
    /// all.
    void set_source(const std::string& source);
    /// The order of the entries counts too.
    bool operator==(const FileSet& other) const { return entries_ == other.entries_; }

  private:
    struct Index {
        /// The hashes and offsets of its entries in the first `bytes`, in order.
        std::vector<std::pair<std::size_t, std::size_t>> entries;
        std::size_t bytes = 0;
    };
    [[nodiscard]] bool has_entry(Index& index, std::string_view entry) const;

    std::string entries_;  ///< as they are stored, because most sets are written but never searched
    mutable Index paths_;
    mutable Index digests_;  ///< they are few, and an unchanged tree needs only them
};

}  // namespace shoal::client
