#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/list_directory.hpp"

/// Access to trees that may be partly unreadable or read-only, and that other programs may be changing.
namespace shoal::client {

/// Returns `root` itself for the empty path, without the slash that would make it a directory's name.
std::filesystem::path path_below(const std::filesystem::path& root, std::string_view path);

/// The same without the cost of splitting it into components, for loops over thousands of files.
std::string text_below(const std::filesystem::path& root, const std::string& path);

/// Returns the directory of a path below the root.
std::string_view parent_of(std::string_view path);
/// Returns the path of an entry of `directory`.
std::string child_of(const std::string& directory, const std::string& name);

/// Checks whether `paths` has `path` or a directory above it, apart from the root.
template <typename Paths>
bool is_at_or_below(std::string_view path, const Paths& paths) {
    for (; !path.empty(); path = parent_of(path))
        if (paths.contains(path)) return true;
    return false;
}

/// lstat(2); errno is set if it returns nothing.
std::optional<struct stat> link_status(const std::string& path);

/// A rename keeps it. Returns 0 if there is nothing.
std::uint64_t inode_of(const std::string& path);

/// Returns whether an update may leave an existing directory in place: this user can list it, and it is not
/// another user's in a directory such as /tmp.
bool may_keep_directory(const std::string& path);

/// Deletes a file or a directory with all that is below it, also if that is read-only. Throws Error
/// (kFileSystem).
void delete_all(const std::filesystem::path& path);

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
