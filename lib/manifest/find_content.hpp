#pragma once

#include <filesystem>

#include "manifest/manifest.hpp"

namespace shoal::manifest {

/// Where the content is: at `path`, or in it under the manifest's name. Where both are folders, it is the one
/// that has more of the listed files. Only sizes are looked at, and what it returns need not be there.
std::filesystem::path find_content(const Manifest& manifest, const std::filesystem::path& path);

}  // namespace shoal::manifest
