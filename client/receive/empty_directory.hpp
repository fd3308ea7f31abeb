#pragma once

#include <filesystem>
#include <system_error>

namespace shoal::client {

/// Users and container runtimes create a destination in advance. That is not content, and is no obstacle.
inline bool is_empty_directory(const std::filesystem::path& path) {
    std::error_code unreadable;
    return is_directory(symlink_status(path, unreadable)) && is_empty(path, unreadable);
}

}  // namespace shoal::client
