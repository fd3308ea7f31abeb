#include "client/mirror/cache/cache_limit.hpp"

#include <algorithm>

namespace shoal::mirror {

std::uint64_t cache_limit(const MirrorOptions& options, const std::filesystem::space_info& disk,
                          std::uint64_t cached) {
    const std::uint64_t min_reserve = std::min<std::uint64_t>(disk.capacity / 10, 1 << 30);
    const std::uint64_t reserve =
        std::max<std::uint64_t>(min_reserve, disk.capacity / 100 * options.free_percent);
    const std::uint64_t usable = disk.available + cached;
    // A client stores its own copy of what it pulls, which needs the other half.
    return std::min(options.limit.value_or(usable / 2), usable - std::min(usable, reserve));
}

}  // namespace shoal::mirror
