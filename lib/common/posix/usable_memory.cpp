#include "common/posix/usable_memory.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <limits>

#include "common/posix/control_groups.hpp"

namespace shoal {
namespace {

std::uint64_t physical_memory() {
    const long pages = ::sysconf(_SC_PHYS_PAGES);
    if (pages <= 0) return std::numeric_limits<std::uint64_t>::max();
    return static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

std::optional<std::uint64_t> memory_limit(const std::filesystem::path& membership,
                                          const std::filesystem::path& mounts) {
    std::optional<std::uint64_t> smallest;
    for (const std::filesystem::path& group : control_groups("memory", membership, mounts)) {
        for (const char* const name : {"memory.max", "memory.high", "memory.limit_in_bytes"}) {
            std::uint64_t limit = 0;  // "max" means none
            if (std::ifstream(group / name) >> limit) smallest = std::min(limit, smallest.value_or(limit));
        }
    }
    return smallest;
}

std::uint64_t usable_memory() {
    static const std::uint64_t bytes = std::min(
        physical_memory(), memory_limit("/proc/self/cgroup", "/sys/fs/cgroup").value_or(physical_memory()));
    return bytes;
}

}  // namespace shoal
