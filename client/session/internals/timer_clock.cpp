// libtorrent's timers go by high_resolution_clock, which in libstdc++ is system_clock. Where somebody sets
// the machine's clock back by an hour, libtorrent stands still for that hour: it dials nobody, and under a
// rate limit it sends nothing. It has no setting for its clock. So this program brings its own system_clock,
// which the dynamic linker prefers to the library's. It starts at the time of day, and never jumps.

#include <chrono>

#include "common/base/time_of_day.hpp"

#ifdef __GLIBCXX__
// Weak, so that a build with a static libstdc++ still links. Such a build keeps the library's clock.
[[gnu::weak]] std::chrono::system_clock::time_point std::chrono::system_clock::now() noexcept {
    static const time_point kBoot = shoal::time_of_day() - steady_clock::now().time_since_epoch();
    return kBoot + steady_clock::now().time_since_epoch();
}
#endif
