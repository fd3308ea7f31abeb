#pragma once

#include <filesystem>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal::daemon {

/// Creates the directory and its missing parents. Throws Error (kFileSystem).
inline void make_directories(const std::filesystem::path& directory) {
    std::error_code error;
    std::filesystem::create_directories(directory, error);
    if (error) throw file_error(directory.string(), error.value());
}

}  // namespace shoal::daemon
