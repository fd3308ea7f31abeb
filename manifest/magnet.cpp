#include <fmt/format.h>

#include "common/text/percent_encoding.hpp"
#include "manifest/manifest.hpp"

namespace shoal::manifest {
std::string magnet_link(const Manifest& manifest, const std::vector<std::string>& peers) {
    std::string link = "magnet:?";
    if (!manifest.info_hash_v1.empty()) link += "xt=urn:btih:" + manifest.info_hash_v1;
    if (!manifest.info_hash_v2.empty()) {
        // 0x12: SHA-256, 0x20: 32 bytes (multihash, BEP 9)
        link += (link.ends_with('?') ? "xt=urn:btmh:1220" : "&xt=urn:btmh:1220") + manifest.info_hash_v2;
    }
    link += "&dn=" + percent_encoded(manifest.name);
    link += fmt::format("&xl={}", manifest.total_size);
    for (const auto& tier : manifest.trackers) {
        for (const std::string& url : tier) link += "&tr=" + percent_encoded(url);
    }
    for (const std::string& url : manifest.web_seeds) link += "&ws=" + percent_encoded(url);
    for (const std::string& peer : peers) link += "&x.pe=" + percent_encoded(peer);
    return link;
}

}  // namespace shoal::manifest
