#include "client/session/membership/tracker_urls.hpp"

#include <fmt/format.h>

#include <libtorrent/announce_entry.hpp>
#include <libtorrent/torrent_info.hpp>
#include <vector>

#include "client/session/membership/tracker_trust.hpp"
#include "common/base/log.hpp"
#include "common/net/fleet_tls.hpp"

namespace shoal::client {
namespace lt = libtorrent;
namespace {

/// Replaces OpenSSL's words for a failed handshake with a tracker of the fleet.
void explain_tls(std::string& why) {
    const auto has = [&](const char* words) { return why.contains(words); };
    const fleet_tls::Failure* failure = nullptr;
    if (has("certificate verify failed")) failure = &fleet_tls::kOtherCertificate;
    if (has(kOtherSecretReason)) failure = &fleet_tls::kOtherSecret;
    if (has("wrong version number") || has("packet length too long")) failure = &fleet_tls::kPlainHttp;
    if (failure != nullptr) why = fmt::format("{}: {}", failure->cause, failure->advice);
}

}  // namespace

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

std::vector<std::string> TrackerUrls::own_trackers() {
    std::vector<std::string> urls = keys_ ? keys_->current()->trackers : std::vector<std::string>();
    for (std::string& url : urls) url = with_key(url);
    return urls;
}

std::string TrackerUrls::without_key(const std::string& url) const {
    const auto found = plain_.find(url);
    return found == plain_.end() ? url : found->second;
}

void TrackerUrls::remove_key(Event& event) const {
    if (auto* const answered = std::get_if<TrackerAnswered>(&event))
        answered->url = without_key(answered->url);
    auto* const failed = std::get_if<TrackerFailed>(&event);
    if (failed == nullptr) return;
    if (keys_ && !keys_->current()->tracker_authorities(failed->url).empty()) explain_tls(failed->why);
    failed->url = without_key(failed->url);
}

void TrackerUrls::add_keys(lt::add_torrent_params& params) {
    if (!keys_) return;
    if (params.ti) {
        const std::vector<lt::announce_entry> trackers = with_keys(params.ti->trackers());
        params.ti->clear_trackers();
        for (const lt::announce_entry& tracker : trackers) params.ti->add_tracker(tracker.url, tracker.tier);
    }
    params.tracker_tiers.resize(params.trackers.size(), 0);
    std::vector<lt::announce_entry> trackers;
    for (std::size_t index = 0; index < params.trackers.size(); ++index)
        trackers.emplace_back(params.trackers[index]).tier =
            static_cast<std::uint8_t>(params.tracker_tiers[index]);
    params.trackers.clear();
    params.tracker_tiers.clear();
    for (const lt::announce_entry& tracker : with_keys(std::move(trackers))) {
        params.trackers.push_back(tracker.url);
        params.tracker_tiers.push_back(tracker.tier);
    }
}

void TrackerUrls::add_keys(const lt::torrent_handle& torrent) {
    const std::vector<lt::announce_entry> before = torrent.trackers();
    // New entries, because the old ones would make libtorrent wait for their next announce.
    std::vector<lt::announce_entry> trackers;
    trackers.reserve(before.size());
    for (const lt::announce_entry& old : before) trackers.emplace_back(old.url).tier = old.tier;
    trackers = with_keys(std::move(trackers));
    if (!std::ranges::equal(trackers, before, {}, &lt::announce_entry::url, &lt::announce_entry::url))
        torrent.replace_trackers(trackers);
}

}  // namespace shoal::client
