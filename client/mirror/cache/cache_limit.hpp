#pragma once

#include <cstdint>
#include <filesystem>

#include "client/mirror/cache/mirror_options.hpp"

namespace shoal::mirror {

/// Returns how many bytes the cache may hold on this disk. The result falls when other programs fill it.
/// @param cached  the bytes that the cache has on the disk
std::uint64_t cache_limit(const MirrorOptions& options, const std::filesystem::space_info& disk,
                          std::uint64_t cached);

}  // namespace shoal::mirror
