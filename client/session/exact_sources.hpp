#pragma once

#include <functional>
#include <future>
#include <libtorrent/fwd.hpp>
#include <map>
#include <memory>
#include <stop_token>
#include <string>

#include "client/session/membership/tracker_urls.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "client/webseed/web_seed_look.hpp"
#include "common/posix/thread_pool.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::client {

/// Fetches the manifest that a magnet link names with `xs=` (exact source), while the session asks peers for
/// the same metadata. The first to arrive is used. Requests follow the rules for web seeds.
class ExactSources {
  public:
    /// @param wake  is signalled when apply() has work; it outlives this object
    ExactSources(const SessionProfile& profile, const WakeEvent& wake);
    ~ExactSources();

    /// Does nothing if the link has no HTTP(S) source.
    void add(TorrentId torrent, const std::string& link);
    /// Tries the torrent's sources in their order, unless that is in progress. Failures are logged.
    void start(TorrentId torrent);
    void remove(TorrentId torrent);
    /// Gives the torrents the metadata, trackers and web seeds that have arrived. It does not wait.
    void apply(const std::function<libtorrent::torrent_handle(TorrentId)>& handle_of, TrackerUrls& urls);

  private:
    struct Fetched;
    struct Link {
        std::string text;
        std::stop_source stop{};
        std::future<std::shared_ptr<Fetched>> result{};  ///< null: no source had the manifest
    };

    static std::shared_ptr<Fetched> fetch(const std::string& link, const webseed::Rules& rules,
                                          const std::stop_token& stop);

    webseed::Rules rules_;
    const WakeEvent& wake_;
    std::map<TorrentId, Link> links_;
    ThreadPool pool_{4};
};

}  // namespace shoal::client
