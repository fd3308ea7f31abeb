#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/receive/replacement/existing_version.hpp"
#include "client/receive/replacement/work_directory.hpp"
#include "client/receive/staging/staging_folder.hpp"

namespace shoal::client {

/// Replaces DIR/NAME by a pushed version, without losing the host's own files or widening access to any file.
/// Files that are right stay in place during the download, so only the others are staged. Its functions throw
/// Error (kFileSystem).
class Replacement {
  public:
    struct Listener {
        std::function<void()> step;  ///< called for each entry that is read or changed
        std::function<void()> wait;  ///< sleeps briefly while another push delivers; it throws to give up
        std::function<void(const std::string&)> warn;  ///< may be called on another thread
    };

    /// Changes nothing. It throws if the destination must not be replaced.
    /// @param attributes   see encode_attributes(); empty: the host's defaults
    /// @param keep_old     all that is replaced becomes NAME.old
    Replacement(Place place, manifest::Manifest manifest, std::string_view attributes, ReplacementRules rules,
                bool keep_old, Listener listener);
    Replacement(const Replacement&) = delete;
    Replacement& operator=(const Replacement&) = delete;

    [[nodiscard]] const Place& place() const { return place_; }
    [[nodiscard]] const std::filesystem::path& destination() const { return destination_; }
    [[nodiscard]] const manifest::Manifest& manifest() const { return manifest_; }
    [[nodiscard]] const TreeChanges& changes() const { return changes_; }

    /// The manifest was a draft (manifest/draft.hpp), and this is the real one's hash.
    void resolve_draft(const std::string& info_hash) { manifest_.info_hash_v1 = info_hash; }

    /// Finishes deliveries that were killed, and removes the staging directories of other versions.
    /// @param manifest_bytes  before a download, see remove_abandoned_staging()
    void clean_up(std::string_view manifest_bytes);

    /// Compares the destination with the new version, and changes nothing. The functions below use the
    /// result.
    /// @param scan  of the destination; none: it is read now
    void inspect(const std::string& manifest_bytes, const manifest::CreateProgressFunction& progress,
                 std::optional<ScannedEntry> scan = std::nullopt);
    /// At most modes and times differ.
    [[nodiscard]] bool is_up_to_date() const;
    [[nodiscard]] std::string describe_difference() const;
    TreeChanges predict();
    /// Gives a destination that is up to date its modes and times, and records it as pushed.
    void accept_existing(std::string_view manifest_bytes);

    void require_replaceable() const;
    [[nodiscard]] const ExistingVersion& existing() const { return existing_; }
    /// The files that the download writes.
    [[nodiscard]] manifest::Manifest staged_files() const;
    struct Reusable {
        std::vector<std::string> files;
        std::uint64_t bytes = 0;
    };
    /// The existing files that are replaced or removed.
    [[nodiscard]] Reusable reusable() const;
    /// The bytes that the content at `staged` will still take.
    [[nodiscard]] std::uint64_t missing_space(const std::filesystem::path& staged) const;

    /// Call it before anything is written to the staging directory.
    void prepare(const StagingFolder& staging) const;
    /// Call it when the staging directory has the staged files.
    /// @param sync  they are on stable storage before they are renamed
    /// @return false, with the destination as it was, if a file that was left in place has changed
    bool deliver(const StagingFolder& staging, std::string_view manifest_bytes, bool sync);
    /// Makes the next inspection leave nothing in place, so that the next delivery depends on no existing
    /// file.
    void stage_everything() { stages_everything_ = true; }

  private:
    using Chooser = std::function<bool(const std::string& path, const ListedEntry&)>;

    void survey(ScannedEntry scan);
    void limit_modes_of_merged_directories();
    [[nodiscard]] bool needs_attributes(const EntryStatus& status, const ListedEntry& wanted) const;
    /// Whether an entry that is right can get its attributes where it is.
    [[nodiscard]] bool may_stay(const ListedEntry& entry) const;
    /// Sets the mode and time. Returns false, after a warning, if this user or file system cannot.
    bool apply(const std::string& path, const struct stat& status, const ListedEntry& wanted);
    /// The same in the destination. Returns whether it changed the entry.
    bool apply_in_place(const std::string& path, const ListedEntry& wanted);
    /// Removes the permissions of the group and of others that the new version lacks, and adds none.
    void restrict_access(const Chooser& chosen);
    /// Reads the status again after a rename or a link, which change the ctime.
    void refresh(const std::string& path, const ListedEntry& entry);

    /// Adds the entries to the staged files that the plan needs, and sets their attributes. Returns the
    /// status of all that is staged.
    PresentEntries complete_staged(const std::filesystem::path& staged, const ExchangePlan& plan);
    /// Returns false if the file had to be copied.
    bool link_into(const std::filesystem::path& staged, const std::string& path,
                   const ListedEntry& entry) const;
    void exchange(const WorkDirectory& work, const std::filesystem::path& staged, const ExchangePlan& plan,
                  const PresentEntries& incoming);
    void finish_earlier_deliveries(const WorkDirectory& work) const;
    /// Stores which entries are pushed and verified, unless another process holds the lock.
    void update_record(WorkDirectory& work, std::string_view manifest_bytes) const;

    Place place_;
    std::filesystem::path destination_;
    manifest::Manifest manifest_;  ///< with the executable bits of the listing
    const std::string staging_hash_ = manifest_.info_hash();
    TreeListing listing_;
    ExistingVersion existing_;
    bool has_attributes_;
    ReplacementRules rules_;
    bool keep_old_;
    bool stages_everything_;  ///< NAME.old must share no inode with the new version
    Listener listener_;
    FileSet record_;
    TreeSurvey survey_;
    TreeChanges changes_;
    std::atomic<bool> warned_about_attributes_ = false;
};

}  // namespace shoal::client
