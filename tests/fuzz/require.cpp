#include <cstdio>
#include <cstdlib>

#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {

void require(bool holds, std::string_view promise) {
    if (holds) return;
    std::fprintf(stderr, "broken: %.*s\n", static_cast<int>(promise.size()), promise.data());
    std::abort();
}

}  // namespace shoal::fuzz
