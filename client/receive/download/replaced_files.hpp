#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "common/posix/file_descriptor.hpp"

namespace shoal::client {

/// Keeps a command from waiting while the kernel frees the old version, which takes up to a second for each
/// gigabyte. That happens when the last descriptor of a deleted file is closed, so this class holds one and
/// passes it to a child process that ends at once. If anything fails, the command frees the file itself.
class ReplacedFiles {
  public:
    static constexpr std::uint64_t kMinBytes = 16U << 20;

    ReplacedFiles() = default;
    ReplacedFiles(const ReplacedFiles&) = delete;
    ReplacedFiles& operator=(const ReplacedFiles&) = delete;
    ~ReplacedFiles() { free_deleted(); }

    /// Call it before the file may be deleted. It ignores a small file, one on a network file system, which
    /// would keep a name, and one whose space may be needed at once.
    void hold(const std::filesystem::path& file);
    /// Hands over the files that have been deleted.
    void free_deleted();

  private:
    std::vector<FileDescriptor> files_;
    std::uint64_t bytes_ = 0;
};

}  // namespace shoal::client
