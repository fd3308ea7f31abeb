#pragma once

#include <fcntl.h>

#include <filesystem>

/// Renames that also work where renameat2(2) takes no flags (NFS, many FUSE file systems) or where a
/// directory cannot be renamed (overlayfs). Each function that returns an int returns 0 or errno.
namespace shoal {

/// Renames without replacing anything; EEXIST where `to` exists. Without rename flags a file gets a hard link
/// and then loses its old name, so a killed process may leave both names. Only where there are no hard links
/// either is `to` checked first, which misses a file that is created between the check and the rename.
/// @param from_folder, to_folder  the open directories that relative paths start from
int rename_to_free_name(const std::filesystem::path& from, const std::filesystem::path& to,
                        int from_folder = AT_FDCWD, int to_folder = AT_FDCWD);

/// Like rename_to_free_name(), but a directory that cannot be renamed is moved entry by entry. After a
/// failure each file is under one of the two names.
int move_to_free_name(const std::filesystem::path& from, const std::filesystem::path& to);

/// Moves `from` to the first free name of NAME, NAME.2, NAME.3 and so on, and returns that. Throws Error
/// (kFileSystem).
std::filesystem::path move_to_numbered_name(const std::filesystem::path& from,
                                            const std::filesystem::path& name);

/// Swaps two names atomically. ENOTSUP where the file system cannot; nothing has changed then.
int exchange_names(const std::filesystem::path& one, const std::filesystem::path& other);

}  // namespace shoal
