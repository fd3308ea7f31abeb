#pragma once

#include <cstddef>
#include <cstdint>

namespace shoal {

/// Raises this process's soft limit of open files (often 1,024, which a thousand connections exceed) to its
/// hard limit, or to `most` where that is more. Throws Error (kFailed) where it stays too low for a start.
void allow_many_open_files(std::size_t most = SIZE_MAX);

/// For programs that start others: some of those close every number that they could have.
inline constexpr std::size_t kManyOpenFiles = 65'536;

/// How many it may have open; SIZE_MAX: as many as it likes, or it is not known.
std::size_t open_files_allowed();

/// How many jobs can run at a time within that limit; at least one.
/// @param own   files that the program has open without any
/// @param each  files that a job opens
std::size_t jobs_within_open_files(std::size_t own, std::size_t each);

}  // namespace shoal
