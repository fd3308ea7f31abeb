#include "client/channels/publish/playlist.hpp"

#include <filesystem>
#include <sstream>
#include <utility>

#include "common/text/text.hpp"

#include "common/net/url.hpp"

namespace shoal::client {

std::vector<std::string> playlist_segments(const std::string& path, const std::string& text) {
    if (!text.contains("#EXT-X-TARGETDURATION")) return {};
    constexpr std::string_view kAttribute = "URI=\"";
    const std::filesystem::path directory = std::filesystem::path(path).parent_path();
    std::vector<std::string> segments;
    std::istringstream lines(text);
    bool gap = false;  // the next segment is declared to be missing
    for (std::string line; std::getline(lines, line);) {
        std::string_view uri = trimmed(line);
        gap = gap || uri == "#EXT-X-GAP";
        if (const auto at = uri.find(kAttribute); uri.starts_with("#EXT-X-MAP:") && at != std::string::npos) {
            uri.remove_prefix(at + kAttribute.size());
            uri = uri.substr(0, uri.find('"'));
        } else if (uri.empty() || uri.starts_with('#') || std::exchange(gap, false)) {
            continue;
        }
        if (uri.starts_with('/') || split_url(uri)) continue;
        std::string segment = (directory / uri.substr(0, uri.find('?'))).lexically_normal().string();
        if (!segment.starts_with("../")) segments.push_back(std::move(segment));
    }
    return segments;
}

}  // namespace shoal::client
