#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <string>
#include <vector>

#include "client/receive/update/update_plan.hpp"

/// Owners, groups, ACLs and SELinux labels of the entries that an update creates. What this user or this file
/// system cannot set is skipped, but an entry that does not get its group gets without_group() of its mode.
/// The functions throw Error (kFileSystem) for storage errors.
namespace shoal::client {

/// Removes those permissions of the group that other users lack.
constexpr mode_t without_group(mode_t mode) {
    return mode & (~mode_t{S_IRWXG} | (mode & S_IRWXO) << 3);
}

/// Prepares staged entries for their paths below `live`. One that replaces a file or link gets its owner,
/// group, ACL and mode, apart from the executable bits. A new one gets the group and ACL that it would have
/// got if it had been created there.
/// @return the paths that did not get their group
std::vector<std::string> adopt_access(const std::filesystem::path& staged, const std::filesystem::path& live,
                                      const UpdatePlan::Paths& paths);

/// Creates a private directory, which copy_attributes() can make like the directory `original`.
void create_directory_for(const std::filesystem::path& original, const std::filesystem::path& path);

/// Creates these directories of `root` below `to`, with their attributes, so that what moves into them does
/// not become readable for more users.
void copy_directories(const std::filesystem::path& root, const UpdatePlan::Paths& paths,
                      const std::filesystem::path& to);

/// Gives `copy` the owner, group, extended attributes, mode and times of `original`, if that still exists.
void copy_attributes(const std::filesystem::path& original, const std::filesystem::path& copy);

}  // namespace shoal::client
