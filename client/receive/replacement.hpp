#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "client/content/staging_folder.hpp"
#include "client/receive/tree_survey.hpp"
#include "client/receive/work_directory.hpp"

namespace shoal::client {

/// Replaces DIR/NAME by a pushed version, without losing the host's own files or widening access to any file.
/// It handles everything but the bytes of the content. Its functions throw Error (kFileSystem).
class Replacement {
  public:
    struct Listener {
        std::function<void()> step;  ///< called for each entry that is read or changed
        std::function<void()> wait;  ///< sleeps briefly while another push delivers; it throws to give up
        std::function<void(const std::string&)> warn;
    };

    /// Changes nothing. It throws if the destination must not be replaced.
    /// @param destination  see follow_destination()
    /// @param attributes   see encode_attributes(); empty: the host's defaults
    /// @param keep_old     all that is replaced becomes NAME.old
    Replacement(std::filesystem::path destination, manifest::Manifest manifest, std::string_view attributes,
                ReplacementRules rules, bool keep_old, Listener listener);

    [[nodiscard]] const std::filesystem::path& destination() const { return destination_; }
    [[nodiscard]] const manifest::Manifest& manifest() const { return manifest_; }
    [[nodiscard]] const TreeChanges& changes() const { return changes_; }

    /// Finishes deliveries that were killed, and removes the staging directories of other versions.
    void clean_up();

    /// Describes how the existing destination differs, apart from bytes, modes and times, or returns an empty
    /// string. It changes nothing.
    /// @param compare_bytes  describes a difference of the bytes too, if all entries have their type and size
    std::string inspect(const std::function<std::string()>& compare_bytes = {});
    // These four use the result of inspect().
    void require_replaceable() const;
    [[nodiscard]] const std::vector<std::string>& reusable_files() const { return survey_.reusable; }
    /// @param unchanged  the bytes are right too, so that accept_existing() would follow
    TreeChanges predict(bool unchanged);
    /// Gives a destination that already has the content its modes and times, and records it as pushed.
    void accept_existing();

    /// Call it before anything is written to the staging directory.
    void prepare(const StagingFolder& staging) const;
    /// Call these two in this order, when the staging directory has the complete content.
    void set_staged_attributes(const StagingFolder& staging);
    void deliver(const StagingFolder& staging);

  private:
    using Visitor = std::function<void(const std::string& path, const struct stat&, const ListedEntry&)>;
    /// Visits the entries of the new version that exist below `root`.
    /// @param type  of the entries to visit; 0: all
    void for_each_entry(const std::filesystem::path& root, mode_t type, const Visitor& visit) const;
    [[nodiscard]] FileSet versions_at(const std::filesystem::path& root) const;
    void survey();
    void limit_modes_of_merged_directories();
    /// Removes the permissions of the group and of others that the new version lacks, and adds none.
    void restrict_access(mode_t type, const std::function<bool(const std::string&)>& chosen);
    /// Sets the mode and time. Returns false, after a warning, if this user or file system cannot.
    bool apply(const std::filesystem::path& path, const struct stat& status, const ListedEntry& wanted);
    void finish_earlier_deliveries(const WorkDirectory& work) const;

    std::filesystem::path destination_;
    manifest::Manifest manifest_;  ///< with the executable bits of the listing
    TreeListing listing_;
    bool has_attributes_;
    ReplacementRules rules_;
    bool keep_old_;
    Listener listener_;
    TreeSurvey survey_;
    TreeChanges changes_;
    bool warned_about_attributes_ = false;
};

}  // namespace shoal::client
