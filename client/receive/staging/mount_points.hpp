#pragma once

#include <filesystem>
#include <functional>
#include <string_view>

namespace shoal::client {

/// Throws Error (kFileSystem) if `path` is a mount point, which no rename can replace or move files into.
/// @param below  also refuse a mount below `path`, whose files would be deleted with the old content
/// @param stays  of a push: returns true for a relative path that is not replaced, and so may be a mount
/// point
void require_no_mount(const std::filesystem::path& path, bool below,
                      const std::function<bool(std::string_view)>& stays = {});

}  // namespace shoal::client
