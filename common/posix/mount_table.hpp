#pragma once

#include <string>
#include <vector>

namespace shoal {

struct Mount {
    std::string point;
    std::string type;
};

/// Returns the mounts that this process sees, in the order in which they were made, or none without /proc.
std::vector<Mount> mount_table();

}  // namespace shoal
