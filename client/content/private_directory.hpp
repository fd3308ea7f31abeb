#pragma once

#include <filesystem>

namespace shoal::client {

/// Checks whether another user put `path` into a directory such as /tmp, where everyone can take a name. This
/// is the rule of Linux's fs.protected_symlinks, except that root is trusted.
bool is_untrusted(const std::filesystem::path& path);
/// Throws Error (kFileSystem) if so.
void require_trusted(const std::filesystem::path& path);

/// Creates a directory that only its owner can enter, or makes an existing one so if the file system stores
/// modes. Its parents get the usual mode. Throws Error (kFileSystem), also if it is_untrusted().
/// @return whether it was created
bool make_private_directory(const std::filesystem::path& path);

}  // namespace shoal::client
