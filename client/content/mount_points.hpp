#pragma once

#include <filesystem>

namespace shoal::client {

/// Throws Error (kFileSystem) if `path` is a mount point, which no rename can replace or move files into.
/// @param below  also refuse a mount below `path`, whose files would be deleted with the old content
void require_no_mount(const std::filesystem::path& path, bool below);

}  // namespace shoal::client
