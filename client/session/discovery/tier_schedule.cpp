#include "client/session/discovery/tier_schedule.hpp"

#include <algorithm>
#include <chrono>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/announce_entry.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <optional>
#include <vector>

#include "client/session/wire/network_thread.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

/// Returns nothing for a tracker that fails, or whose answer is outstanding.
std::optional<lt::time_point32> next_announce_to(const lt::announce_entry& tracker) {
    std::optional<lt::time_point32> next;
    for (const lt::announce_endpoint& endpoint : tracker.endpoints) {
        for (const lt::announce_infohash& announce : endpoint.info_hashes) {
            if (!announce.start_sent || announce.fails > 0 || announce.updating) continue;
            next = std::min(next.value_or(announce.next_announce), announce.next_announce);
        }
    }
    return next;
}

void align_tiers(const lt::torrent_handle& torrent) {
    const std::vector<lt::announce_entry> trackers = torrent.trackers();
    std::map<int, lt::time_point32> earliest;  // by tier
    for (const lt::announce_entry& tracker : trackers) {
        if (const auto next = next_announce_to(tracker)) {
            lt::time_point32& of_tier = earliest.try_emplace(tracker.tier, *next).first->second;
            of_tier = std::min(of_tier, *next);
        }
    }
    const auto now = std::chrono::time_point_cast<lt::seconds32>(lt::clock_type::now());
    for (std::size_t index = 0; index < trackers.size(); ++index) {
        const auto next = next_announce_to(trackers[index]);
        if (!next) continue;
        const lt::time_point32 wanted = earliest.at(trackers[index].tier);
        if (*next == wanted) continue;
        const int delay = std::max(0, (wanted - now).count() - 1);  // libtorrent adds a second
        torrent.force_reannounce(delay, static_cast<int>(index), lt::torrent_handle::ignore_min_interval);
    }
}

}  // namespace

void TierSchedule::on_alert(const lt::alert* alert) {
    if (const auto* const reply = lt::alert_cast<lt::tracker_reply_alert>(alert))
        unless_removed([reply] { align_tiers(reply->handle); });
}

}  // namespace shoal::client
