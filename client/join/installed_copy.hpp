#pragma once

#include <filesystem>
#include <vector>

namespace shoal::client::join {

/// Returns the path by which the running shoal can be started again.
std::filesystem::path own_program();

/// Where `fleet join` installs its copies of shoal, each in a directory of its own.
std::filesystem::path install_directory();
/// Returns whether the running shoal is such a copy.
bool runs_installed_copy();

struct InstalledCopy {
    std::filesystem::path path;
    bool is_running = false;  ///< on this machine
};
/// Returns the copies that `fleet join` and `push --install` have installed for this user.
std::vector<InstalledCopy> installed_copies();

}  // namespace shoal::client::join
