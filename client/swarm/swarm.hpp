#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/swarm/card_use.hpp"
#include "client/swarm/events.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/swarm/torrent_activity.hpp"
#include "client/swarm/torrent_spec.hpp"
#include "client/swarm/torrent_status.hpp"
#include "client/swarm/zone_traffic.hpp"
#include "common/metrics/histogram.hpp"

namespace shoal::client {

/// How long the disk took: to read a piece back and hash it, and for a call that wrote a run of blocks.
struct DiskCounts {
    metrics::Histogram::Counts piece_hash;
    metrics::Histogram::Counts write;
};

/// A BitTorrent session: the torrents of one process and the sockets they share. Its owner calls it from one
/// thread; libtorrent's own threads stay behind it. It has many functions because it is all that others see
/// of libtorrent.
class Swarm {
  public:
    Swarm() = default;
    Swarm(const Swarm&) = delete;
    Swarm& operator=(const Swarm&) = delete;
    /// Says goodbye to the trackers and closes everything; seconds at most.
    virtual ~Swarm() = default;

    /// Throws Error: kBadTorrent for a manifest or magnet that libtorrent refuses, or has already.
    virtual TorrentId add(const TorrentSpec& spec) = 0;
    /// After MetadataReceived: the content may be downloaded.
    virtual void approve(TorrentId torrent) = 0;
    /// Sets DraftHooks::written for a torrent that was added by its magnet link. Call it before approve().
    virtual void record_writes(TorrentId torrent, std::shared_ptr<WrittenFiles> written) = 0;
    /// Its files stay unless told otherwise.
    virtual void remove(TorrentId torrent, bool delete_content = false) = 0;

    /// Waits for the first event, at most `timeout`; returns at once where `wake_fd` is or becomes readable.
    /// What fails for one torrent is that torrent's TorrentFailed.
    virtual std::vector<Event> wait(std::chrono::milliseconds timeout, int wake_fd = -1) = 0;
    [[nodiscard]] virtual TorrentStatus status(TorrentId torrent) const = 0;

    /// Connects to these now.
    virtual void dial(TorrentId torrent, const std::vector<Endpoint>& peers) = 0;
    virtual void flush(TorrentId torrent) = 0;
    virtual void request_resume_data(TorrentId torrent) = 0;
    /// Asks all trackers, the DHT and the local network now, whatever their interval; on the internet not
    /// before the minimum that a tracker has named.
    virtual void reannounce(TorrentId torrent) = 0;
    /// Closes its connections and neither downloads nor uploads until resumed.
    virtual void pause(TorrentId torrent) = 0;
    /// Clears a TorrentFailed and goes on.
    virtual void retry(TorrentId torrent) = 0;
    /// Stores a piece that came from elsewhere than a peer. Call it only after ContentChecked.
    virtual void add_piece(TorrentId torrent, std::uint32_t piece, std::vector<char> bytes) = 0;
    /// Downloads the pieces from `first` up to `end` before others that are about as rare.
    virtual void prefer_pieces(TorrentId torrent, std::uint32_t first, std::uint32_t end) = 0;

    // Mutable items of BEP 44, each a bencoded dictionary with the keys k, salt, seq, sig and v. ItemReceived
    // brings those of others.

    /// Stores it in the DHT, which forgets it after two hours. Throws Error (kFailed) for what is no item.
    virtual void put_item(const std::string& item) = 0;
    /// Asks the DHT.
    /// @param key  the 32 bytes of "k"
    virtual void get_item(const std::string& key, const std::string& salt) = 0;
    /// Tells these to peers that want to hear items, now and when they come, in place of what was told
    /// before.
    /// @param items  by info-hash, 40 hex digits: of v1, or the first ones of v2
    virtual void tell_peers(const std::map<std::string, std::vector<std::string>>& items) = 0;

    // What a daemon with many torrents needs beside that. Rates are bytes a second, 0 is no limit.

    /// Brings ActivityChanged, which costs nothing for torrents that did not change.
    virtual void request_activity() = 0;
    /// @param priority  see TorrentSpec
    virtual void limit(TorrentId torrent, std::uint64_t down, std::uint64_t up, int priority) = 0;
    /// @param peers  all connections, whoever dialled; it dials until it has the profile's share of them
    virtual void limit_peers(TorrentId torrent, int peers) = 0;
    virtual void limit_session(std::uint64_t down, std::uint64_t up, int peers) = 0;
    /// Moves the content to `folder`; fails where something else has its name there. Files that were moved
    /// there already, and are still reached by their old names, stay. See ContentMoved, MoveFailed.
    virtual void move(TorrentId torrent, const std::filesystem::path& folder) = 0;
    /// Renames files, each to its path below the folder of the content, as TorrentSpec::paths has them, and
    /// moves along what is there. See FilePlaced, FilePlaceFailed.
    virtual void place_files(TorrentId torrent, const std::map<std::uint32_t, std::string>& paths) = 0;
    /// One element a file, padding left out: -2 is not wanted, -1 low, 0 normal, 1 high. What a piece holds
    /// of files that are not wanted is kept in a hidden file beside the content.
    virtual void choose_files(TorrentId torrent, const std::vector<std::int8_t>& choices) = 0;
    /// Asked for content from now on, until removed (BEP 19).
    virtual void add_web_seed(TorrentId torrent, const std::string& url) = 0;
    virtual void remove_web_seed(TorrentId torrent, const std::string& url) = 0;
    /// Those of its manifest, however libtorrent writes them now.
    virtual void remove_web_seeds(TorrentId torrent) = 0;
    virtual void set_trackers(TorrentId torrent, const std::vector<std::vector<std::string>>& tiers) = 0;
    [[nodiscard]] virtual std::vector<PeerDetail> peer_details(TorrentId torrent) const = 0;
    /// Since the session's start.
    [[nodiscard]] virtual DiskCounts disk_counts() const = 0;
    /// Since the session's start, the busiest card first. It is empty on a machine with only one card.
    [[nodiscard]] virtual std::vector<CardUse> card_use() const = 0;
    [[nodiscard]] virtual ZoneTraffic zone_traffic() const = 0;
    [[nodiscard]] virtual std::vector<TrackerDetail> tracker_details(TorrentId torrent) const = 0;
    /// Bytes of each file that are there, padding left out.
    [[nodiscard]] virtual std::vector<std::uint64_t> file_progress(TorrentId torrent) const = 0;
    /// One element a piece.
    [[nodiscard]] virtual std::vector<bool> have(TorrentId torrent) const = 0;
    /// For each piece, how many connected peers have it. May be empty where no piece is missing or no peer is
    /// connected.
    [[nodiscard]] virtual std::vector<int> availability(TorrentId torrent) const = 0;
};

/// Starts listening; Listening and ListenFailed tell how that went.
std::unique_ptr<Swarm> open_swarm(const SessionProfile& profile);

}  // namespace shoal::client
