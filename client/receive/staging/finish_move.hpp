#pragma once

#include <filesystem>
#include <functional>
#include <vector>

namespace shoal::client {

/// Goes on with a move of files from one folder to another whose process was killed, and removes the folders
/// that are empty then. Throws Error: kInterrupted once `stopped` says so, kFileSystem where a file cannot be
/// moved, or something else has its place; all that can be moved back is back then.
/// @param files  relative to both folders; those that are in neither are left out
void finish_move(const std::vector<std::filesystem::path>& files, const std::filesystem::path& from,
                 const std::filesystem::path& to, const std::function<bool()>& stopped);

/// Has the disk take the new names of a move between these folders. It comes before the state that tells of
/// the move: else a power failure may leave files in a folder where nobody looks any more.
void sync_move(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace shoal::client
