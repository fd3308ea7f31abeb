#include "client/session/membership/tracker_urls.hpp"

#include <libtorrent/announce_entry.hpp>
#include <libtorrent/torrent_info.hpp>
#include <vector>

#include "common/base/log.hpp"

namespace shoal::client {
namespace lt = libtorrent;

std::string TrackerUrls::with_key(const std::string& url) {
    const auto membership = keys_ ? keys_->current() : nullptr;
    if (!membership || !membership->announce_url) return url;
    const std::string plain = without_key(url);
    std::string keyed = membership->announce_url(plain);
    if (!keyed.empty()) {
        plain_.emplace(keyed, plain);
    } else if (refused_.insert(plain).second) {
        log::warning("not announcing to a tracker outside the fleet", {{"tracker", plain}});
    }
    return keyed;
}

std::string TrackerUrls::without_key(const std::string& url) const {
    const auto found = plain_.find(url);
    return found == plain_.end() ? url : found->second;
}

void TrackerUrls::remove_key(Event& event) const {
    if (auto* const answered = std::get_if<TrackerAnswered>(&event))
        answered->url = without_key(answered->url);
    if (auto* const failed = std::get_if<TrackerFailed>(&event)) failed->url = without_key(failed->url);
}

void TrackerUrls::add_keys(lt::add_torrent_params& params) {
    if (!keys_) return;
    if (params.ti) {
        const std::vector<lt::announce_entry> trackers = with_keys(params.ti->trackers());
        params.ti->clear_trackers();
        for (const lt::announce_entry& tracker : trackers) params.ti->add_tracker(tracker.url, tracker.tier);
    }
    params.tracker_tiers.resize(params.trackers.size(), 0);
    std::size_t kept = 0;
    for (std::size_t index = 0; index < params.trackers.size(); ++index) {
        params.trackers[kept] = with_key(params.trackers[index]);
        params.tracker_tiers[kept] = params.tracker_tiers[index];
        if (!params.trackers[kept].empty()) ++kept;
    }
    params.trackers.resize(kept);
    params.tracker_tiers.resize(kept);
}

void TrackerUrls::add_keys(const lt::torrent_handle& torrent) {
    std::vector<lt::announce_entry> trackers;
    bool changed = false;
    for (const lt::announce_entry& old : torrent.trackers()) {
        // A new entry, because the old one would make libtorrent wait for its next announce.
        trackers.emplace_back(with_key(old.url)).tier = old.tier;
        changed = changed || trackers.back().url != old.url;
    }
    if (changed) torrent.replace_trackers(trackers);  // which skips empty URLs
}

}  // namespace shoal::client
