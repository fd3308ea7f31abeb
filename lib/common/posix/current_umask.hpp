#pragma once

#include <sys/stat.h>

#include <fstream>
#include <string>

namespace shoal {

/// Prefers /proc, because umask(2) can read it only by changing it for all threads.
inline mode_t current_umask() {
    std::ifstream status("/proc/self/status");
    mode_t mask = 0;
    for (std::string word; status >> word && word != "Umask:";) continue;
    if (status >> std::oct >> mask) return mask;
    mask = ::umask(S_IRWXG | S_IRWXO);  // a file that another thread creates meanwhile is private
    ::umask(mask);
    return mask;
}

}  // namespace shoal
