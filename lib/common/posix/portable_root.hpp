#pragma once

#include <sys/auxv.h>

#include <filesystem>
#include <optional>

namespace shoal {

/// The directory into which a portable archive was unpacked, if this program runs from one. /proc/self/exe is
/// then the dynamic loader, and another instance must be started as bin/NAME in this directory.
inline std::optional<std::filesystem::path> portable_root() {
    // The kernel loads no interpreter when the loader itself is executed. glibc then points AT_EXECFN to the
    // program.
    if (::getauxval(AT_BASE) != 0) return std::nullopt;
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    const std::filesystem::path program = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
    const std::filesystem::path root = program.parent_path().parent_path().parent_path().parent_path();
    if (root / "lib/shoal/programs" != program.parent_path()) return std::nullopt;
    return root;
}

}  // namespace shoal
