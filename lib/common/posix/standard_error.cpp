#include "common/posix/standard_error.hpp"

#include <cstdio>

namespace shoal {

void write_to_stderr(std::string_view text) {
    // Nobody is left who could be told of a failure.
    [[maybe_unused]] const std::size_t written = std::fwrite(text.data(), 1, text.size(), stderr);
}

}  // namespace shoal
