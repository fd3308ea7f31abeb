// Preloaded into a program, this makes libtorrent report the version in SHOAL_TEST_LIBTORRENT_VERSION.

#include <cstdlib>

namespace libtorrent {

const char* version() {
    return std::getenv("SHOAL_TEST_LIBTORRENT_VERSION");
}

}  // namespace libtorrent
