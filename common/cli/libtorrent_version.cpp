#include "common/cli/libtorrent_version.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <libtorrent/version.hpp>
#include <string_view>

#include "common/base/error.hpp"

namespace shoal {
namespace {

/// libtorrent reports the release 2.0.8 as "2.0.8.0".
std::string release_name(std::string_view version) {
    if (std::count(version.begin(), version.end(), '.') == 3 && version.ends_with(".0"))
        version.remove_suffix(2);
    return std::string(version);
}

}  // namespace

std::string loaded_libtorrent_version() {
    return release_name(lt::version());
}

void require_compiled_libtorrent_version() {
    const std::string compiled = release_name(LIBTORRENT_VERSION);
    const std::string loaded = loaded_libtorrent_version();
    if (loaded == compiled) return;
    throw Error(
        ExitCode::kFailed, "libtorrent",
        fmt::format("version {} is loaded, but this program was built for {}", loaded, compiled),
        fmt::format("rebuild shoal, install its packages for this system, or go back to libtorrent {}",
                    compiled));
}

}  // namespace shoal
