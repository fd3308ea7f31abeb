#pragma once

#include <string>
#include <string_view>

namespace shoal::client {

/// Compresses on all usable cores into a gzip file of one member. The result does not depend on the number
/// of cores. Throws Error.
std::string gzip_bytes(std::string_view bytes);

}  // namespace shoal::client
