#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "client/session/dormant/announcer.hpp"
#include "client/session/dormant/dormant_torrents.hpp"
#include "client/session/dormant/idle_torrents.hpp"
#include "client/session/membership/member_keys.hpp"
#include "client/session/membership/tracker_urls.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/network_profile.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// The torrents of a session by their numbers, whether libtorrent has them or they are dormant. Who asks for
/// the handle of a dormant one gets it: it comes back for that.
class SessionTorrents {
  public:
    using Clock = std::chrono::steady_clock;
    using ReadManifest = std::function<std::string()>;

    /// @param dormant_after  see SessionProfile
    /// @param refused  set for each peer that was refused and has to be dialled, see UtpRefusal
    SessionTorrents(const lt::session_handle& session, const NetworkProfile& network,
                    std::chrono::milliseconds dormant_after, std::shared_ptr<std::atomic<bool>> refused,
                    const std::string& zone_tag, const std::shared_ptr<const MemberKeys>& members);
    SessionTorrents(const SessionTorrents&) = delete;
    SessionTorrents& operator=(const SessionTorrents&) = delete;
    /// Tells the trackers of dormant torrents that they stop; seconds at most.
    ~SessionTorrents();

    /// @param read_manifest  empty: it never becomes dormant
    TorrentId add(const lt::torrent_handle& torrent, ReadManifest read_manifest);
    TorrentId add_dormant(const lt::add_torrent_params& params, ReadManifest read_manifest);
    /// @throws std::out_of_range where there is none; Error where it cannot be brought back
    const lt::torrent_handle& wake(TorrentId id);
    /// Of one that is not dormant.
    [[nodiscard]] const lt::torrent_handle& at(TorrentId id) const { return torrents_.at(id).handle; }
    [[nodiscard]] std::optional<TorrentId> id_of(const lt::torrent_handle& torrent) const;
    /// Returns null for one that is dormant.
    [[nodiscard]] const lt::torrent_handle* find_awake(TorrentId id) const {
        const auto found = torrents_.find(id);
        return found != torrents_.end() && found->second.handle.is_valid() ? &found->second.handle : nullptr;
    }
    [[nodiscard]] std::size_t awake() const { return ids_.size(); }
    /// After it was removed from libtorrent's session.
    void forget(TorrentId id);

    // Of dormant ones, which stay so. False: it isn't one.

    bool remove_dormant(TorrentId id);
    bool pause_dormant(TorrentId id, bool pause);
    bool change_dormant(TorrentId id, const std::function<void(DormantTorrent&)>& change);
    [[nodiscard]] std::optional<DormantTorrent> dormant(TorrentId id) const;
    [[nodiscard]] std::vector<TrackerDetail> dormant_trackers(TorrentId id) const;

    /// Makes all torrents announce with the current key.
    void update_tracker_keys(TrackerUrls& urls);

    void listening(const Endpoint& endpoint) { announcer_.listening(endpoint); }
    void update(const TorrentActivity& activity) { idle_.update(activity, Clock::now()); }
    /// Before events are translated: who came back by a peer's dialling is known then.
    /// @return a TorrentFailed for each that cannot come back
    std::vector<Event> take_woken() { return wake_all(dormant_.take_woken()); }
    /// Lets idle torrents leave and dormant ones announce; to be called again and again.
    std::vector<Event> step();
    /// Until step() has something to do that does not wait for the owner's next event.
    [[nodiscard]] std::chrono::milliseconds left(Clock::time_point now) const;

  private:
    struct Entry {
        lt::torrent_handle handle;   ///< invalid: it is dormant
        ReadManifest read_manifest;  ///< while it is not
    };

    std::vector<Event> wake_all(const std::vector<TorrentId>& ids);
    void announce(TorrentId id, bool known);
    void let_idle_leave(Clock::time_point now, std::vector<Event>& events);
    /// What torrents had in the session goes back to the system. The C library would keep it.
    void return_memory();
    /// One after the other, as the session does it with its own.
    void announce_to_dht(Clock::time_point now);

    lt::session_handle session_;
    std::shared_ptr<std::atomic<bool>> refused_;
    std::chrono::seconds dht_interval_;
    TorrentId next_id_ = 1;
    std::map<TorrentId, Entry> torrents_;
    std::unordered_map<lt::torrent_handle, TorrentId> ids_;
    IdleTorrents idle_;
    DormantTorrents dormant_;
    fetch::HttpLoop http_;
    Announcer announcer_;
    std::chrono::seconds goodbye_;
    Clock::time_point next_step_;
    std::size_t left_ = 0;  ///< torrents that left the session since memory was returned
    bool behind_ = false;   ///< more is to be announced than can be at a time
    Clock::time_point next_in_dht_;
    TorrentId last_in_dht_ = 0;
};

}  // namespace shoal::client
