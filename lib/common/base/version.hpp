#pragma once

#include <string>
#include <string_view>

namespace shoal {

/// "0.2.0": the version of all three programs.
std::string_view version();

/// The field in which the tracker's API and the daemon's RPC name their version.
inline constexpr const char* kVersionField = "Shoal-Version";

bool is_earlier_version(std::string_view one, std::string_view other);
/// Whether the programs of this version refuse to work with those of that one. An empty version is too old.
bool is_too_old(std::string_view other);

/// What `--version` prints: "PROGRAM 0.2.0 (libtorrent 2.0.8, Boost 1.74.0, SQLite 3.40.1, OpenSSL 3.0.17)".
/// @param libtorrent  the version of the library that is loaded
std::string version_text(std::string_view program, std::string_view libtorrent);

}  // namespace shoal
