#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "client/receive/update/renames.hpp"
#include "client/receive/update/update_steps.hpp"

namespace shoal::client {

/// The roots of the trees that an update uses, all on one file system. The last five are unused names in
/// existing directories.
struct UpdatePaths {
    std::filesystem::path staged;
    std::filesystem::path live;
    /// `staged` moves here first, unless the two are equal. A killed process may leave entries of both
    /// versions.
    std::filesystem::path transit;
    std::filesystem::path old;  ///< receives what is replaced, with its relative paths
    /// These two hold the stand-ins and the directories that they stand in for. Afterwards they exist only if
    /// another program wrote to a stand-in, or if the update could be neither finished nor undone.
    std::filesystem::path stand_ins;
    std::filesystem::path aside;
    std::filesystem::path scratch;  ///< holds the journal, and never the only name of a file of the host
};

/// Turns an existing tree into a new version, so that its name always leads to one whole version, and what
/// has not changed keeps its inode. Every delivery that replaces a directory uses it.
///
/// A single change is one rename. For several, the directory that contains them is exchanged with a stand-in,
/// receives the changes by renames while it is aside, and is exchanged back. A program that has it open, or
/// mounted, sees those renames one by one. The steps are first stored in a journal, from which resume()
/// finishes them after a crash. No file of the existing tree is deleted. The functions throw Error
/// (kFileSystem).
class TreeUpdate {
  public:
    using Step = std::function<void()>;

    /// Copies the attributes that the old version is to keep. It changes nothing below `paths.live`.
    /// @param plan  outlives this object
    /// @param step  called for each entry that is linked or unlinked
    TreeUpdate(UpdatePaths paths, const UpdatePlan& plan, Step step);

    /// If a rename fails, the earlier ones are undone.
    /// @param sync  a power failure also leaves one whole version
    void run(bool sync);

    /// Finishes an update that was killed after its first change, or else removes its preparations. The
    /// journal stays until the caller deletes `paths.scratch`, so this can be repeated.
    /// @return whether the tree has the new version
    static bool resume(UpdatePaths paths, Step step);

  private:
    TreeUpdate(UpdatePaths paths, Step step);

    void run_steps();
    /// Returns false if the directory cannot move, so that it must be updated where it is.
    bool take_out(const UpdateStep& step);
    /// @param root  `live`, or `aside` while the entry's directory is there
    void bring_in(const UpdateStep& step, const std::filesystem::path& root);
    void move_to_old(const UpdateStep& step, const std::filesystem::path& root);
    /// Throws unless `reason` is 0.
    void require(const std::string& path, int reason) const;
    [[nodiscard]] bool has_begun() const;
    void sync_directories(const std::filesystem::path& root, const std::string& top) const;
    void clean_up() const;

    UpdatePaths paths_;
    const UpdatePlan* plan_ = nullptr;  ///< null while it resumes
    Step step_;
    std::vector<UpdateStep> steps_;
    Renames renames_;
    bool sync_ = false;
};

}  // namespace shoal::client
