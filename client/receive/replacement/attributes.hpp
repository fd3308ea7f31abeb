#pragma once

#include <sys/stat.h>

#include <optional>
#include <string>

#include "client/receive/replacement/entry_status.hpp"
#include "client/receive/replacement/tree_listing.hpp"

/// Permission bits and modification times on the receiving host.
namespace shoal::client {

/// Compares times only as precisely as the file system seems to store them.
bool has_attributes(const EntryStatus& status, const ListedEntry& wanted);

/// Returns whether a file with the right bytes may get other attributes where it is, instead of being
/// replaced by a copy.
bool may_change_in_place(const EntryStatus& status, const ListedEntry& wanted);

/// Sets what differs. Throws Error (kFileSystem) for a storage error, and if the entry stays readable for
/// users who should not read it.
/// @param status  of `path`
/// @return 0, or errno if this user or this file system cannot set them
int set_attributes(const std::string& path, const struct stat& status, const ListedEntry& wanted);

/// Returns the first path that more users could read if it had this mode.
std::optional<std::string> first_path_exposed_by(mode_t mode, const TreeListing& listing);

}  // namespace shoal::client
