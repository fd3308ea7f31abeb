#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "client/receive/replacement/tree_survey.hpp"
#include "client/receive/replacement/work_directory.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "manifest/create.hpp"

namespace shoal::client {

/// Replaces existing content by a staged tree that has all files of a manifest, also the unchanged ones. It
/// shares the survey, the plan and the WorkDirectory with the Replacement of a push, so it deletes only the
/// entries that it has seen. Its functions throw Error.
class VersionSwitch {
  public:
    struct Rules {
        ExtraFiles extra = ExtraFiles::kDelete;  ///< for the entries that the manifest does not list
        bool keep_old = false;                   ///< all that is replaced becomes NAME.old
        bool is_part = false;                    ///< the manifest has only some files of the content
        /// Replaced files move to NAME.extra, unless they are `superseded`.
        bool keeps_replaced = false;
        UpdatePlan::Paths superseded{};  ///< files that are deleted even with ExtraFiles::kKeep
        std::filesystem::path name{};    ///< that NAME.extra is named after; empty: the content's
    };
    /// Returns whether an existing regular file has the bytes of the staged one.
    using IsUnchanged = std::function<bool(const std::string& path, const EntryStatus& status)>;

    /// Plans the renames, and gives the staged entries the owners and permissions that they are to have.
    /// @param progress  is asked whether to wait for another process that changes `live`; null: it fails
    VersionSwitch(const std::filesystem::path& live, std::filesystem::path staged,
                  const manifest::Manifest& files, Rules rules, const IsUnchanged& is_unchanged,
                  const manifest::CreateProgressFunction& progress);

    [[nodiscard]] const UpdatePlan& plan() const { return plan_; }
    /// The incoming paths that something has already.
    [[nodiscard]] const UpdatePlan::Paths& replaced() const { return replaced_; }
    /// Makes the renames. If that fails, the old and the staged version are as they were.
    void run();
    /// Deletes the old version, and moves what must survive of it beside the content.
    void finish() const;

  private:
    void lock(const manifest::CreateProgressFunction& progress);

    std::filesystem::path live_;
    std::filesystem::path staged_;
    Rules rules_;
    WorkDirectory work_;
    UpdatePlan plan_;
    UpdatePlan::Paths replaced_;
    FileSet disposable_;
};

/// Finishes a switch of this content whose process was killed, unless another process is changing it. Errors
/// are logged.
/// @param staging  gets its content back if that switch had not begun; may be null
void resume_switch(const std::filesystem::path& live, const StagingFolder* staging = nullptr);

}  // namespace shoal::client
