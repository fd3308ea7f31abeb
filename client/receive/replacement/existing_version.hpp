#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/content/existing_content.hpp"
#include "client/receive/replacement/tree_survey.hpp"

namespace shoal::client {

/// Finds the entries of a new version that an existing tree already has at their paths.
///
/// A group of files that was verified has a digest of its piece hashes, the inodes and times of its files,
/// and the machine's boot id. It is not read again while that digest is the same.
class ExistingVersion {
  public:
    using Predicate = std::function<bool(const ListedEntry&)>;

    /// The manifest and the listing outlive this object.
    ExistingVersion(std::filesystem::path root, const manifest::Manifest& manifest,
                    const TreeListing& listing);

    /// Hashes the groups whose digests are neither `trusted` nor known from an earlier call. A group
    /// that has the placeholders of a draft is not read, and counts as missing.
    void compare(const std::string& manifest_bytes, const PresentEntries& present,
                 const std::function<bool(const std::string&)>& trusted,
                 const manifest::CreateProgressFunction& progress);
    /// Chooses the groups that need no staging: those whose files are all right and `usable`.
    void leave_in_place(const Predicate& usable);
    /// Compares again after the download. A file that shares its pieces with a changed one is compared with
    /// its staged copy.
    /// @return false if a file that was left in place has changed
    bool compare_with_staged(const std::filesystem::path& staged, const PresentEntries& before,
                             const PresentEntries& present, const manifest::CreateProgressFunction& progress);
    /// Adds the digests of the groups that are right.
    void add_digests(std::string_view manifest_bytes, const PresentEntries& present, FileSet& record) const;

    /// The entry has its type, bytes, executable bit and link text.
    [[nodiscard]] bool is_right(const ListedEntry& entry) const { return right_[entry.number]; }
    void set_right(const ListedEntry& entry, bool right) { right_[entry.number] = right; }
    [[nodiscard]] bool is_in_place(const ListedEntry& entry) const { return in_place_[entry.number]; }
    /// Empty if there are none.
    [[nodiscard]] const std::vector<bool>& pieces_in_place() const { return pieces_in_place_; }
    /// The pieces that compare() found, and the size of the others.
    [[nodiscard]] const std::vector<bool>& found_pieces() const { return found_pieces_; }
    [[nodiscard]] std::uint64_t missing_bytes() const { return missing_bytes_; }
    /// Returns the manifest without padding and tree entries, and with only the `chosen` files.
    [[nodiscard]] manifest::Manifest part(
        const std::function<bool(const manifest::FileEntry&, const ListedEntry&)>& chosen) const;

  private:
    struct File {
        const manifest::FileEntry& file;
        const ListedEntry& entry;
    };
    struct Group {
        PieceGroup range;
        std::vector<File> files;  ///< those that have bytes
        bool has_hashes = true;
    };

    /// Sets `right_` as if all bytes were right.
    void compare_shapes(const PresentEntries& present);
    [[nodiscard]] bool all_right(const Group& group) const;
    [[nodiscard]] std::string digest_of(const Group& group, std::string_view hashes,
                                        const PresentEntries& present) const;

    std::filesystem::path root_;
    const manifest::Manifest& manifest_;
    const TreeListing& listing_;
    std::string boot_;
    std::vector<const ListedEntry*> entries_;  ///< of the manifest's files; null for padding
    std::vector<Group> groups_;
    FileSet hashed_;
    std::vector<bool> right_;  ///< these two are indexed by ListedEntry::number
    std::vector<bool> in_place_;
    std::vector<bool> pieces_in_place_;
    std::vector<bool> found_pieces_;
    std::uint64_t missing_bytes_;
};

}  // namespace shoal::client
