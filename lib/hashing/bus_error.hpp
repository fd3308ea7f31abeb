#pragma once

#include <functional>

namespace shoal::hashing {

/// Runs `work` and returns false if SIGBUS ended it, which happens when it reads a mapped page beyond the end
/// of a truncated file or on a failing disk. No destructor runs then, so `work` must own nothing and must not
/// throw.
bool run_until_bus_error(const std::function<void()>& work);

}  // namespace shoal::hashing
