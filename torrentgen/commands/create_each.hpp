#pragma once

#include "manifest/each/create_each.hpp"

namespace shoal::torrentgen {

/// Runs it, telling what fails on standard error as it comes, and of the rest how many; with `json` a line
/// for each. Throws Error where a blob failed, once the others are done: with the exit code that all failures
/// share, else kFailed.
void run_create_each(const each::EachOptions& options, bool json);

}  // namespace shoal::torrentgen
