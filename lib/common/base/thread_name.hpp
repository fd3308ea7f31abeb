#pragma once

#include <pthread.h>

namespace shoal {

/// What `top -H` and `ps -T` call the calling thread.
/// @param name  at most 15 bytes
inline void name_this_thread(const char* name) {
    pthread_setname_np(pthread_self(), name);
}

}  // namespace shoal
