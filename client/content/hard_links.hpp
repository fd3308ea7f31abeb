#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "common/posix/file_stamp.hpp"

/// Adding or removing a hard link sets a file's ctime, just as a write does. These functions remember the
/// ctimes that this process has caused, so that a file which several releases share still counts as
/// unchanged. They may be called from any thread. Paths are strings because splitting one into components
/// costs as much as the system call.
namespace shoal::client {

/// Like stamp_of(), but with the device, and with the ctime from before this process's own link operations.
/// @param follow  describe the target of a symbolic link
std::optional<FileStamp> content_stamp(const std::string& path, bool follow = false);

/// Returns the latest ctime that this process has caused by these functions, or 0.
std::int64_t last_link_ns();

/// Makes `to` another name of the file that `from` leads to. Returns 0 or errno.
int add_hard_link(const std::string& from, const std::string& to);

/// Deletes one name of a regular file. Returns 0 or errno.
int remove_hard_link(const std::string& path);

/// Deletes the regular files at or below `path`. Errors are left to the caller, which deletes the rest.
void unlink_files(const std::filesystem::path& path);

}  // namespace shoal::client
