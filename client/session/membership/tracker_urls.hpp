#pragma once

#include <algorithm>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "client/session/membership/member_keys.hpp"
#include "client/swarm/events.hpp"

namespace shoal::client {

/// Translates between the tracker URLs that manifests and users know, and those that a member announces to,
/// which contain its key. The latter exist only inside the session. Without a membership both are the same.
class TrackerUrls {
  public:
    /// @param keys  may be null
    explicit TrackerUrls(std::shared_ptr<const MemberKeys> keys) : keys_(std::move(keys)) {}

    /// Returns the URL with the current key, whether `url` has an earlier key or none. It is empty for a
    /// tracker that must not be contacted.
    std::string with_key(const std::string& url);
    [[nodiscard]] std::string without_key(const std::string& url) const;
    /// Applies without_key() to the URL of an event about a tracker.
    void remove_key(Event& event) const;

    /// These apply with_key() to all trackers of a torrent. If that removes one, they add the membership's
    /// own.
    void add_keys(libtorrent::add_torrent_params& params);
    void add_keys(const libtorrent::torrent_handle& torrent);
    template <class Trackers>
    Trackers with_keys(Trackers trackers) {
        for (auto& tracker : trackers) tracker.url = with_key(tracker.url);
        // With TLS, a tracker's udp:// and http:// URLs become one.
        std::set<std::string> seen;
        if (keys_)
            std::erase_if(trackers, [&](const auto& tracker) { return !seen.insert(tracker.url).second; });
        if (std::erase_if(trackers, [](const auto& tracker) { return tracker.url.empty(); }) == 0)
            return trackers;
        for (const std::string& url : own_trackers())
            if (std::ranges::count(trackers, url, &Trackers::value_type::url) == 0)
                trackers.emplace(trackers.begin())->url = url;  // in the first tier
        return trackers;
    }

  private:
    /// With their keys.
    std::vector<std::string> own_trackers();

    std::shared_ptr<const MemberKeys> keys_;
    std::map<std::string, std::string> plain_;  ///< by the URL with a key
    std::set<std::string> refused_;
};

}  // namespace shoal::client
