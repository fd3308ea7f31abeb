#pragma once

#include <string>
#include <vector>

namespace shoal {

struct Mount {
    std::string point;
    std::string type;
    std::string device;  ///< "MAJOR:MINOR"
    std::string root;    ///< the directory of that device which is mounted
};

/// Returns the mounts that a process sees, in the kernel's order, or none if its mountinfo cannot be read.
/// @param process  its directory in /proc
std::vector<Mount> mount_table(const std::string& process = "/proc/self");

}  // namespace shoal
