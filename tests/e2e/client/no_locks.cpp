// Loaded first, it makes flock(2) fail as it does on NFS without a lock service.

#include <cerrno>

extern "C" int flock(int /*file*/, int /*operation*/) noexcept {
    errno = ENOLCK;
    return -1;
}
