#include "common/posix/usable_cores.hpp"

#include <sched.h>

#include <algorithm>
#include <cstdint>
#include <fstream>

#include "common/posix/control_groups.hpp"

namespace shoal {
namespace {

std::optional<int> quota_of_group(const std::filesystem::path& group) {
    std::int64_t quota = 0;  // "max" and -1 mean none
    std::int64_t period = 0;
    if (std::ifstream both(group / "cpu.max"); both) {
        both >> quota >> period;
    } else {
        std::ifstream(group / "cpu.cfs_quota_us") >> quota;
        std::ifstream(group / "cpu.cfs_period_us") >> period;
    }
    if (quota <= 0 || period <= 0) return std::nullopt;
    return static_cast<int>(std::min<std::int64_t>((quota - 1) / period + 1, CPU_SETSIZE));
}

}  // namespace

std::optional<int> cpu_quota(const std::filesystem::path& membership, const std::filesystem::path& mounts) {
    std::optional<int> smallest;
    for (const std::filesystem::path& group : control_groups("cpu", membership, mounts))
        if (const auto quota = quota_of_group(group)) smallest = std::min(*quota, smallest.value_or(*quota));
    return smallest;
}

int usable_cores() {
    cpu_set_t allowed;
    const int cores =
        ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : CPU_SETSIZE;
    return std::min(cores, cpu_quota("/proc/self/cgroup", "/sys/fs/cgroup").value_or(cores));
}

}  // namespace shoal
