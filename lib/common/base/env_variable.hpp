#pragma once

#include <cstdlib>
#include <initializer_list>
#include <string>

namespace shoal {

/// Returns the first of these environment variables that is not empty.
inline std::string env_variable(std::initializer_list<const char*> names) {
    for (const char* name : names) {
        const char* value = std::getenv(name);
        if (value != nullptr && *value != '\0') return value;
    }
    return {};
}

}  // namespace shoal
