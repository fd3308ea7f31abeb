#pragma once

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace shoal {

/// Gives the calling thread, and those that it starts, the lowest processor priority and the idle I/O class.
inline void lower_thread_priority() {
    constexpr int kWhoIsThread = 1;  // see ioprio_set(2)
    constexpr int kIdleClass = 3 << 13;
    constexpr int kNicest = 19;
    ::syscall(SYS_ioprio_set, kWhoIsThread, 0, kIdleClass);
    ::setpriority(PRIO_PROCESS, 0, kNicest);
}

}  // namespace shoal
