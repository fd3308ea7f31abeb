#include "common/posix/open_files.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>

#include "common/base/error.hpp"

namespace shoal {

void allow_many_open_files(std::size_t most) {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, most));
    // Refused (in a sandbox), the limit stays what it was, and whoever meets it says so.
    ::setrlimit(RLIMIT_NOFILE, &limit);
    // Below this a start fails somewhere, and SQLite tells that as a file which may not be opened.
    constexpr std::size_t kLeast = 64;
    if (const std::size_t allowed = open_files_allowed(); allowed < kLeast)
        throw Error(ExitCode::kFailed, "the open file limit is too low",
                    fmt::format("it is {}, but at least {} are needed", allowed, kLeast),
                    "raise it with 'ulimit -n', or with LimitNOFILE= in the systemd unit");
}

std::size_t open_files_allowed() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return SIZE_MAX;
    return limit.rlim_cur;
}

std::size_t jobs_within_open_files(std::size_t own, std::size_t each) {
    return std::max<std::size_t>(1, (std::max(open_files_allowed(), own) - own) / each);
}

}  // namespace shoal
