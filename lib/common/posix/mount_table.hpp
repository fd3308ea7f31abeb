#pragma once

#include <string>
#include <vector>

namespace shoal {

struct Mount {
    std::string point;
    std::string type;
    std::string device;  ///< "MAJOR:MINOR"
    std::string root;    ///< the directory of that device which is mounted
    std::string id{};
    std::string parent_id{};
};

/// Returns the mounts that a process sees, in the kernel's order, or none if its mountinfo cannot be read.
/// @param process  its directory in /proc
std::vector<Mount> mount_table(const std::string& process = "/proc/self");

/// Returns the mount that a canonical path is on, which is never one that a later mount hides. Its members
/// are empty if the table has none.
Mount mount_of(const std::string& path, std::vector<Mount> table = mount_table());

/// Returns this process's mount_table(). If that cannot be read, it searches `directory` for other devices,
/// and returns only the points of the mounts at and below it.
std::vector<Mount> mounts_around(const std::string& directory);

}  // namespace shoal
