#pragma once

#include <filesystem>
#include <string>

#include "common/base/env_variable.hpp"

namespace shoal {

/// Returns one of the user's XDG base directories, or an empty path for a user without a home.
/// @param below_home  its default, such as ".config" for XDG_CONFIG_HOME
inline std::filesystem::path user_directory(const char* variable, const char* below_home) {
    if (std::filesystem::path given = env_variable({variable}); given.is_absolute()) return given;
    const std::filesystem::path home = env_variable({"HOME"});
    return home.is_absolute() ? home / below_home : "";
}

}  // namespace shoal
