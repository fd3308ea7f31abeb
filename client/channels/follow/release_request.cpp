#include "client/channels/follow/release_request.hpp"

#include "common/text/hex.hpp"
#include "manifest/manifest.hpp"

namespace shoal::daemon {

std::string hash_of(const channel::Release& release) {
    return release.info_hash_v1 ? hex(channel::view(*release.info_hash_v1))
                                : hex(channel::view(release.info_hash_v2.value()));
}

AddRequest magnet_request(const channel::Release& release, const channel::Root& root,
                          const std::vector<std::string>& peers) {
    manifest::Manifest known;
    if (release.info_hash_v1) known.info_hash_v1 = hex(channel::view(*release.info_hash_v1));
    if (release.info_hash_v2) known.info_hash_v2 = hex(channel::view(*release.info_hash_v2));
    known.name = release.channel;
    known.total_size = static_cast<std::uint64_t>(release.size);
    for (const std::string& tracker : root.trackers) known.trackers.push_back({tracker});
    AddRequest request;
    request.magnet = manifest::magnet_link(known, peers);
    return request;
}

}  // namespace shoal::daemon
