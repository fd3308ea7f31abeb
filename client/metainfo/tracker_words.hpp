#pragma once

#include <string>

/// Why a tracker is of no use. What asks it, and what examines the machine, say the same.
namespace shoal::client {

/// libtorrent's rule against forged requests, which holds where manifests are strangers' (--profile
/// internet).
inline constexpr const char* kForgedRequestRule =
    "not contacted: with --profile internet, the path of a tracker on this host must begin with /announce, "
    "and no tracker URL may contain announce parameters (libtorrent's protection against forged requests): "
    "put a key into the path, as in /announce/KEY, or use the profile fleet or wan";

inline constexpr const char* kNoAnnounceThere =
    "the response is not bencoded: check that this is the tracker's announce URL";

/// @param status  "404 Not Found"
inline std::string http_refusal(int code, const std::string& status) {
    const bool redirect = code >= 300 && code < 400;
    return "returned HTTP " + status + (redirect ? ": too many redirects, or an invalid one" : "");
}

}  // namespace shoal::client
