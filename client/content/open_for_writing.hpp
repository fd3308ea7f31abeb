#pragma once

#include <string>
#include <vector>

#include "manifest/content_walk.hpp"

namespace shoal::client {

/// Returns the files of a walk that a process on this machine has open for writing. For a file of another
/// user, and on a network file system, it sees only the processes whose descriptors this user may list.
std::vector<std::string> files_open_for_writing(const manifest::Walk& walk);

}  // namespace shoal::client
