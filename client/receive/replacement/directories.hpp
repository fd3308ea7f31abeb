#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/posix/file_descriptor.hpp"

/// Access to trees that may be partly unreadable or read-only, and that other programs may be changing.
namespace shoal::client {

/// Returns `root` itself for the empty path, without the slash that would make it a directory's name.
std::filesystem::path path_below(const std::filesystem::path& root, std::string_view path);

/// lstat(2); errno is set if it returns nothing.
std::optional<struct stat> link_status(const std::string& path);

/// Returns the names in order. A directory that cannot be read has none.
std::vector<std::string> names_in(const std::filesystem::path& directory);

/// Lets the owner write to a read-only directory while this object lives. Moving a directory needs that too.
/// It does nothing for other types and for directories of other users.
class WritableDirectory {
  public:
    explicit WritableDirectory(const std::filesystem::path& path);
    WritableDirectory(const WritableDirectory&) = delete;
    WritableDirectory& operator=(const WritableDirectory&) = delete;
    ~WritableDirectory();

  private:
    FileDescriptor directory_;  ///< open only if its mode is to be restored
    mode_t mode_ = 0;
};

}  // namespace shoal::client
