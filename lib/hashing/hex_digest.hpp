#pragma once

#include <string>
#include <string_view>

#include "hashing/algorithm.hpp"

namespace shoal::hashing {

/// The hash of bytes in memory, as hex digits.
std::string hex_digest(Algorithm algorithm, std::string_view bytes);

}  // namespace shoal::hashing
