#pragma once

#include <sys/types.h>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "manifest/content_walk.hpp"

namespace shoal::client {

enum class Writers { kNone, kSome, kUnknown };

/// Tells whether files are open for writing. For a file of another user, and on a network file system, it
/// sees only the processes whose descriptors this user may list, and lists them only once.
class WriterProbe {
  public:
    /// Returns kNone for a file that cannot be opened: reading it reports that.
    Writers writers_of(const std::string& path);

  private:
    std::optional<std::set<std::pair<dev_t, ino_t>>> written_;
};

/// Returns the files of a walk that are known to be open for writing.
std::vector<std::string> files_open_for_writing(const manifest::Walk& walk);

}  // namespace shoal::client
