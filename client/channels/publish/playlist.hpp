#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace shoal::client {

inline bool is_playlist_name(std::string_view path) {
    return path.ends_with(".m3u8");
}

/// Returns the segments and initialization sections that an HLS media playlist (RFC 8216) names inside the
/// published directory. Other text has none.
/// @param path  of the playlist; it and the results are relative to that directory
std::vector<std::string> playlist_segments(const std::string& path, const std::string& text);

}  // namespace shoal::client
