#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <libtorrent/fwd.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/session/session_torrents.hpp"
#include "client/session/sessions.hpp"
#include "client/swarm/torrent_status.hpp"
#include "common/base/rate_meter.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// Sends the figures that this host prints to the trackers that ask for them (progress_request.hpp), at the
/// interval that each one sets. An announce counts only whole pieces, and has no rate, size or name.
class ProgressReporter {
  public:
    using Status = std::function<TorrentStatus(TorrentId)>;

    struct Description {
        std::string query;
        std::uint64_t size = 0;  ///< bytes, without padding
    };

    /// The arguments outlive this object.
    ProgressReporter(Sessions& sessions, const SessionTorrents& torrents, Status status)
        : sessions_(sessions), torrents_(torrents), status_(std::move(status)) {}

    void on_warning(const libtorrent::tracker_warning_alert& alert);
    /// Call this about once a second.
    void step();

  private:
    using Clock = std::chrono::steady_clock;
    using Key = std::pair<TorrentId, std::string>;  ///< with the tracker's URL

    struct Subscription {
        /// The local addresses of the announces. The tracker knows this host by one of them.
        std::vector<std::string> sources;
        bool wants_description = false;
        Clock::time_point due;
        Description description;
        RateMeter received;
        bool is_measured = false;  ///< `received` has a sample
    };

    void take(const fetch::HttpLoop::News& answer, Clock::time_point now);
    /// Returns false if there is nothing more to report.
    bool report(const Key& key, Subscription& subscription, Clock::time_point now);

    Sessions& sessions_;
    const SessionTorrents& torrents_;
    Status status_;
    std::map<Key, Subscription> subscriptions_;
    std::map<fetch::HttpLoop::Id, Key> under_way_;
    Clock::time_point next_step_;
    std::optional<fetch::HttpLoop> http_;  ///< it has a thread, so it starts with the first report
};

}  // namespace shoal::client
