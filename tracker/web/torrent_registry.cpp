#include "tracker/web/torrent_registry.hpp"

#include <fmt/format.h>

#include <unordered_set>
#include <utility>
#include <vector>

#include "tracker/access/access_control.hpp"
#include "tracker/model/release_name.hpp"
#include "tracker/swarm/swarm_table.hpp"

namespace shoal::tracker {

void TorrentRegistry::add(const Registration& torrent, UnixSeconds now) {
    const Lock lock(mutex_);
    swarms_.register_torrent(torrent.info_hashes, torrent.name, torrent.size, now);
    for (const InfoHash& info_hash : torrent.info_hashes) {
        access_.allow(info_hash);
        unused_since_.erase(info_hash);
    }
}

void TorrentRegistry::add(const channel::Release& release, UnixSeconds now) {
    add(Registration{swarms_of_release(release),
                     stored_release_name(fmt::format("{} {}", release.channel, release.number)),
                     static_cast<std::uint64_t>(release.size)},
        now);
}

bool TorrentRegistry::remove(const InfoHash& info_hash, UnixSeconds now) {
    const Lock lock(mutex_);
    return unregister(info_hash, now);
}

bool TorrentRegistry::unregister(const InfoHash& info_hash, UnixSeconds now) {
    const auto info_hashes = swarms_.unregister_torrent(info_hash, now);
    for (const InfoHash& one : info_hashes) access_.disallow(one);
    return !info_hashes.empty();
}

void TorrentRegistry::remove_unused_releases(UnixSeconds now) {
    // A follower's first announce, or another tracker's change to the channel, may still be on its way.
    constexpr UnixSeconds kGracePeriod = 5;
    const Lock lock(mutex_);
    std::unordered_set<InfoHash> used;
    for (const ChannelView& view : channels_.all())
        for (const KeptRelease& release : view.releases)
            used.insert(release.info_hashes.begin(), release.info_hashes.end());
    std::unordered_set<InfoHash> unused;
    std::vector<std::pair<InfoHash, InfoHash>> hybrids;
    swarms_.look_at_all([&](const SwarmGlance& swarm) {
        if (!swarm.release || swarm.counts.complete + swarm.counts.incomplete > 0) return;
        unused.insert(swarm.info_hash);
        if (!swarm.hybrid.empty()) hybrids.emplace_back(swarm.hybrid.front(), swarm.hybrid.back());
    });
    // The two swarms of a hybrid torrent are unregistered together.
    for (const auto& [first, second] : hybrids)
        if (!unused.contains(first) || !unused.contains(second)) used.insert({first, second});
    for (const InfoHash& info_hash : used) unused.erase(info_hash);
    std::erase_if(unused_since_, [&](const auto& entry) { return !unused.contains(entry.first); });
    for (const InfoHash& info_hash : unused)
        if (unused_since_.try_emplace(info_hash, now).first->second + kGracePeriod <= now)
            unregister(info_hash, now);
}

}  // namespace shoal::tracker
