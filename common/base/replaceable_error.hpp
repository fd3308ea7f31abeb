#pragma once

#include <cerrno>
#include <string_view>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal {

/// file_error(path, EEXIST) for the commands that have --force.
inline Error replaceable_error(std::string_view path) {
    return {ExitCode::kFileSystem, path, std::generic_category().message(EEXIST),
            "choose another name, or pass --force to replace it", EEXIST};
}

}  // namespace shoal
