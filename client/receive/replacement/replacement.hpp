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
#include "client/receive/staging/delivery_method.hpp"

namespace shoal::client {

/// Replaces DIR/NAME by a pushed version, without losing the host's own files or widening access to any file.
/// Files that are right stay in place during the download, so only the others are staged. Its functions throw
/// Error (kFileSystem).
class Replacement final : public DeliveryMethod {
  public:
    struct Listener {
        /// Is called for each entry that is read or changed, and on other threads while a flush advances.
        std::function<void()> step;
        /// Sleeps briefly while another push delivers, and is told whether that has advanced. It throws to
        /// give up.
        std::function<void(bool advanced)> wait;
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
    [[nodiscard]] std::filesystem::path path() const override { return destination_; }
    [[nodiscard]] const manifest::Manifest& manifest() const { return manifest_; }
    [[nodiscard]] const TreeChanges& changes() const { return changes_; }
    /// Something had the name before the delivery.
    [[nodiscard]] bool existed() const { return existed_; }

    /// Finishes deliveries that were killed, and removes the staging directories of other versions.
    /// @param manifest_bytes  before a download, see remove_abandoned_staging()
    void clean_up(std::string_view manifest_bytes);

    /// Compares the destination with the new version, and changes nothing. The functions below use the
    /// result.
    /// @param scan  of the destination; none: it is read now
    void compare(const std::string& manifest_bytes, const manifest::CreateProgressFunction& progress,
                 std::optional<ScannedEntry> scan = std::nullopt);
    /// At most modes and times differ.
    [[nodiscard]] bool is_up_to_date() const;
    [[nodiscard]] std::string describe_difference() const;
    TreeChanges predict();
    [[nodiscard]] const ExistingVersion& existing() const { return existing_; }
    /// Until the next comparison, there are no reusable_files().
    void reuse_nothing() { reuses_ = false; }
    /// The constructor had a draft, but the download will have this manifest. Call it before clean_up().
    void resolve_draft(const std::string& info_hash) { staging_hash_ = manifest_.info_hash_v1 = info_hash; }
    /// The size of the reusable_files().
    [[nodiscard]] std::uint64_t reusable_bytes() const;
    /// For a full disk, which has no space for a journal: if the new version only lacks files, deletes those
    /// one by one. Returns whether it deleted any.
    bool delete_in_place();

    /// Uses the last comparison, unless it has waited. A destination that is up to date gets its modes and
    /// times, and is recorded as pushed.
    Finding inspect(const Manifest& manifest, const Inspection& inspection) override;
    void flush_in_place() const override;
    void require_replaceable(bool everything) const override;
    [[nodiscard]] Manifest wanted(const Manifest& manifest) const override;
    [[nodiscard]] const std::vector<bool>& pieces_in_place() const override {
        return existing_.pieces_in_place();
    }
    /// The existing files that are replaced or removed.
    [[nodiscard]] std::optional<std::vector<std::string>> reusable_files() const override;
    [[nodiscard]] std::vector<std::string> removed_files() const override { return survey_.reusable; }
    [[nodiscard]] std::uint64_t missing_space(const Manifest& manifest,
                                              const std::filesystem::path& staged) const override;
    [[nodiscard]] StagingFolder::Access staging_access() const override {
        return StagingFolder::Access::kPrivate;
    }
    void prepare(const StagingFolder& staging) const override;
    bool deliver(const Manifest& manifest, StagingFolder& staging, const DeliveryOptions& options) override;
    void stage_everything(const Inspection& inspection) override;

  private:
    void survey(ScannedEntry scan);
    /// Returns for each entry, by its number, whether it stays in place.
    [[nodiscard]] std::vector<bool> find_staying() const;
    void limit_modes_of_merged_directories();
    [[nodiscard]] bool needs_attributes(const EntryStatus& status, const ListedEntry& wanted) const;
    /// Sets the mode and time. Returns false, after a warning, if this user or file system cannot.
    bool apply(const std::string& path, const struct stat& status, const ListedEntry& wanted);
    /// The same in the destination. Returns whether it changed the entry.
    bool apply_in_place(const std::string& path, const ListedEntry& wanted);
    /// Removes the permissions of the group and of others that the new version lacks from the entries that
    /// stay.
    void restrict_access(const UpdatePlan& plan);
    /// Reads the status again after a rename or a link, which change the ctime.
    void refresh(const std::string& path, const ListedEntry& entry);

    /// Adds the entries to the staged files that the plan needs, and sets their attributes. Returns the
    /// status of all that is staged.
    PresentEntries complete_staged(const std::filesystem::path& staged, const UpdatePlan& plan);
    void move_into_place(const WorkDirectory& work, const StagingFolder& staging, const UpdatePlan& plan,
                         bool sync);
    /// Stores which entries are pushed and verified, unless another process holds the lock.
    void update_record(WorkDirectory& work, std::string_view manifest_bytes) const;
    void warn_about_immovable() const;
    void step() const;

    Place place_;
    std::filesystem::path destination_;
    manifest::Manifest manifest_;  ///< with the executable bits of the listing
    std::string staging_hash_ = manifest_.info_hash();
    TreeListing listing_;
    ExistingVersion existing_;
    ReplacementRules rules_;
    bool keep_old_;
    bool stages_everything_;  ///< NAME.old needs a copy of each unchanged file
    bool existed_;
    bool reuses_ = true;
    Listener listener_;
    std::vector<ProgressMarker> markers_;  ///< these show the progress of a delivery to waiting processes
    FileSet record_;
    TreeSurvey survey_;
    TreeChanges changes_;
    std::atomic<bool> warned_about_attributes_ = false;
};

}  // namespace shoal::client
