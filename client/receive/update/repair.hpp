#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "client/receive/update/tree_comparison.hpp"

/// A repair is an update that deletes only files that nobody has changed since their delivery. All other
/// entries stay where they are, or move to NAME.extra if they are in the way.
namespace shoal::client {

struct RepairPlan {
    UpdatePlan update;            ///< only for a whole tree
    UpdatePlan::Paths replaced;   ///< existing files and links that give way to one of the same type
    UpdatePlan::Paths obstacles;  ///< existing entries that must move aside before the update
    UpdatePlan::Paths kept;       ///< replaced files that first get a name beside the obstacles

    /// Keeps the replaced regular files, except for the `superseded` ones.
    void keep_replaced(const std::filesystem::path& live, const UpdatePlan::Paths& superseded);
};

/// Plans the repair of `live` from a complete tree. A directory that keeps unlisted entries is updated in
/// place, because a program may be writing to them.
/// @param superseded  the files of the torrent that loses this destination, which may be deleted
RepairPlan plan_repair(const std::filesystem::path& staged, const std::filesystem::path& live,
                       const UnchangedFiles& unchanged, const UpdatePlan::Paths& superseded);

/// The same for a tree that must have no other entries, so that those are obstacles.
RepairPlan plan_exact_repair(const std::filesystem::path& staged, const std::filesystem::path& live,
                             const UnchangedFiles& unchanged);

/// The same for files that are delivered one by one.
RepairPlan plan_file_repair(const std::filesystem::path& staged, const std::filesystem::path& live,
                            const UnchangedFiles& unchanged, const std::vector<std::string>& files);

/// Moves the obstacles to a new NAME.extra beside `name`, and logs each entry that the repair moves, replaces
/// or deletes. Each move is one rename, so a crash loses nothing. Throws Error (kFileSystem).
/// @param scratch  an unused name on the same file system
void begin_repair(const RepairPlan& plan, const std::filesystem::path& live,
                  const std::filesystem::path& name, const std::filesystem::path& scratch);

/// Moves `entry` to the first free name of NAME.extra, NAME.extra.2 and so on beside `live`, and returns
/// that. Throws Error (kFileSystem).
std::filesystem::path move_to_extra(const std::filesystem::path& entry, const std::filesystem::path& live);

}  // namespace shoal::client
