#pragma once

#include <filesystem>
#include <string>
#include <vector>

/// These functions keep entries that are in the way, and throw Error (kFileSystem).
namespace shoal::client {

/// Moves `entry` to the first free name of NAME.extra, NAME.extra.2 and so on beside `name`, and returns
/// that.
std::filesystem::path move_to_extra(const std::filesystem::path& entry, const std::filesystem::path& name);

/// Moves some entries below `root` to a new NAME.extra, and logs each. Each move is one rename, so a crash
/// loses nothing.
/// @param scratch  an unused name on the same file system
void move_aside(const std::filesystem::path& root, const std::vector<std::string>& paths,
                const std::filesystem::path& name, const std::filesystem::path& scratch);

void log_moved_aside(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace shoal::client
