#pragma once

namespace shoal {

/// The first 12 hex digits of the commit that was built, with "-dirty" if tracked files had changes, or
/// "unknown". cmake/Commit.cmake generates the definition.
const char* source_commit();

}  // namespace shoal
