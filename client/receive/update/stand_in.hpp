#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "client/receive/update/update_plan.hpp"

/// A stand-in is a temporary directory that holds the new version as hard links. It has the name of an
/// existing directory while that is updated elsewhere; see TreeUpdate.
namespace shoal::client {

/// Creates below `root` a stand-in for each atomic directory of the plan, with the attributes of that
/// directory. A file that cannot be linked is copied. Throws Error (kFileSystem).
/// @param step  called for each entry
void create_stand_ins(const std::filesystem::path& staged, const std::filesystem::path& live,
                      const UpdatePlan& plan, const std::filesystem::path& root,
                      const std::function<void()>& step);

/// Deletes the files below `root` that one of the `originals` has at the same path, and then the empty
/// directories. Only what other programs wrote to a stand-in remains.
void remove_stand_ins(const std::filesystem::path& root, const std::vector<std::filesystem::path>& originals,
                      const std::function<void()>& step);

/// Creates the private directories from `root` down to the parent of `path`. Throws Error (kFileSystem).
void create_private_parents(const std::filesystem::path& root, std::string_view path);

}  // namespace shoal::client
