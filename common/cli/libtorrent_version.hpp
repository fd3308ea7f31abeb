#pragma once

#include <string>

namespace shoal {

/// Returns the version of the libtorrent library that this process has loaded, for example "2.0.8".
std::string loaded_libtorrent_version();

/// Throws Error unless the loaded libtorrent is the version that the program was compiled with. All 2.0
/// releases have the same soname, but the classes that shoal's plugins use change their layout between them.
void require_compiled_libtorrent_version();

}  // namespace shoal
