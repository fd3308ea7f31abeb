#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <libtorrent/add_torrent_params.hpp>
#include <libtorrent/info_hash.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/session/dormant/announcer.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "client/swarm/torrent_status.hpp"

namespace shoal::client {

namespace lt = libtorrent;

/// What is kept of a torrent that is not in the session; the manifest stays with who can read it again.
struct DormantTorrent {
    using Clock = std::chrono::steady_clock;

    lt::info_hash_t hashes;
    std::function<std::string()> read_manifest;
    std::shared_ptr<const std::string> folder;
    std::shared_ptr<const TrackerList> trackers;
    lt::torrent_flags_t flags;
    int connections = 0;  ///< as libtorrent counts limits: of bytes a second 0 is none
    int limit_down = 0;
    int limit_up = 0;
    int pieces = 0;
    std::int64_t uploaded = 0;  ///< bytes since its trackers were told that it has started
    std::int64_t downloaded = 0;
    int seconds_active = 0;  ///< until `since`
    int seconds_seeding = 0;
    Clock::time_point since;
    bool is_private = false;
    bool read_only = false;
    bool woken = false;  ///< a peer has dialled: it is back in the session

    [[nodiscard]] bool paused() const { return bool(flags & lt::torrent_flags::paused); }
    /// To bring it back: nothing is checked, so that it can be served in the same moment. Throws Error where
    /// the manifest cannot be read.
    [[nodiscard]] lt::add_torrent_params params(Clock::time_point now) const;
    void set_times(lt::add_torrent_params& params, Clock::time_point now) const;
};

// What a dormant torrent would answer in the session.

TorrentStatus dormant_status();
/// Throws Error where the manifest cannot be read.
std::vector<std::uint64_t> dormant_file_progress(const DormantTorrent& torrent);
ResumeDataReady dormant_resume_data(TorrentId id, const DormantTorrent& torrent);

/// The torrents that have left a session of libtorrent. libtorrent's thread brings one back when a peer dials
/// for it; everything else is its owner's thread.
class DormantTorrents {
  public:
    explicit DormantTorrents(lt::session_handle session);
    DormantTorrents(const DormantTorrents&) = delete;
    DormantTorrents& operator=(const DormantTorrents&) = delete;
    ~DormantTorrents();

    /// Has peers listened to also while all torrents are dormant.
    void answer_peers();
    /// One that was never in the session.
    void add(TorrentId id, const lt::add_torrent_params& params, std::function<std::string()> read_manifest);
    /// Takes it out of the session, if nothing speaks against it by then. Others follow meanwhile: see
    /// settle().
    void take_out(TorrentId id, lt::torrent_handle torrent,
                  const std::function<std::string()>& read_manifest);
    /// Waits until all that were to be taken out are, or stay.
    void settle() const;
    [[nodiscard]] bool has(TorrentId id) const { return find(id).has_value(); }
    [[nodiscard]] std::optional<DormantTorrent> find(TorrentId id) const;
    /// False where it is not here, or only until wake().
    bool change(TorrentId id, const std::function<void(DormantTorrent&)>& change);
    /// Back in the session, where a peer may have brought it already. @throws Error, and it stays here
    lt::torrent_handle wake(TorrentId id);
    /// It is no torrent any more. False as change().
    bool erase(TorrentId id);
    /// Whom peers have brought back: the owner is to wake() them too.
    std::vector<TorrentId> take_woken();

  private:
    class Table;

    lt::session_handle session_;
    std::shared_ptr<Table> table_;
};

}  // namespace shoal::client
