#pragma once

#include <filesystem>
#include <string>

namespace shoal::remote {

/// The "USER:PASSWORD" that `podman login` or `docker login` stored for a repository, as described in
/// containers-auth.json(5); empty if there is none. Throws Error for a file that cannot be read.
/// @param server  HOST[:PORT], or a URL
/// @param file    the only file to read; empty: the standard ones
std::string registry_login(const std::string& server, const std::string& repository,
                           const std::filesystem::path& file);

}  // namespace shoal::remote
