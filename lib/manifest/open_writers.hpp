#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "manifest/content_walk.hpp"

namespace shoal::manifest {

enum class Writers { kNone, kSome, kUnknown };

/// Tells whether files are open for writing. For a file of another user, and on a network file system, it
/// sees only the processes whose descriptors this user may list, and lists them only once.
class WriterProbe {
  public:
    /// Returns kNone for a file that cannot be opened: reading it reports that.
    Writers writers_of(const std::string& path);

  private:
    std::optional<std::map<std::pair<dev_t, ino_t>, std::string>> written_;  ///< by which process id
};

/// Returns the files of a walk that are known to be open for writing.
std::vector<std::string> files_open_for_writing(const Walk& walk);

/// Throws Error (kFileSystem) if a file is open for writing, unless it matches one of the `allowed` patterns.
/// Those files lose their versions, which a write through a mapping need not change. Returns whether there
/// are any.
bool refuse_open_files(Walk& walk, const std::vector<std::string>& allowed);

}  // namespace shoal::manifest
