#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace shoal::client {

/// Paths on this system by their name in an archive.
using NamedFiles = std::map<std::string, std::filesystem::path>;

/// The dynamic loader of the running program.
std::filesystem::path dynamic_loader();

/// The shared libraries that `program` needs, directly or not, by soname and without the loader. Throws Error
/// (kFailed) if one is missing.
NamedFiles shared_libraries(const std::filesystem::path& program);

struct LibraryLicenses {
    NamedFiles files;     ///< each package's copyright file, and the license texts to which those refer
    std::string sources;  ///< a line for each package, with its source package and version
};

/// What dpkg knows about the libraries. Both parts are empty on a system without dpkg.
LibraryLicenses library_licenses(const NamedFiles& libraries);

}  // namespace shoal::client
