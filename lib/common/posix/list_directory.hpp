#pragma once

#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

/// Each function returns the names in a directory, sorted by their bytes and without "." and "..".
namespace shoal {

/// Throws Error (kFileSystem).
std::vector<std::string> list_directory(const std::filesystem::path& directory);

/// The same, but a path that is no directory has no names.
inline std::vector<std::string> list_if_directory(const std::filesystem::path& path) {
    return std::filesystem::is_directory(path) ? list_directory(path) : std::vector<std::string>();
}

/// A directory that is missing or cannot be read has no names.
std::vector<std::string> names_in(const std::filesystem::path& directory);

/// Sets or clears `error`. After a failure it returns the names that were read before it.
std::vector<std::string> names_in(const std::filesystem::path& directory, std::error_code& error);

}  // namespace shoal
