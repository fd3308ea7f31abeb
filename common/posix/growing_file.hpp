#pragma once

#include <filesystem>
#include <string>
#include <string_view>

/// A file that is written under another name until all of it is there.
namespace shoal {

/// What its other name is made of: its own, or a hash of a long one, since most file systems end names at 255
/// bytes.
std::string name_to_grow_under(const std::filesystem::path& path);
/// @return 0 or errno
int write_all(int file, std::string_view bytes);

}  // namespace shoal
