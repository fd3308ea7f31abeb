#pragma once

#include <chrono>
#include <libtorrent/fwd.hpp>
#include <libtorrent/socket.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/policy/leecher.hpp"
#include "client/policy/ration.hpp"
#include "client/session/fanout/own_zone.hpp"
#include "client/swarm/torrent_status.hpp"

/// Inside client/session only: the swarm policy at work in a libtorrent session.
///
/// On the wire it is plain BitTorrent. A shoal peer says so in its extended handshake (BEP 10), under
/// "shoal", a dictionary that others ignore: "ration" holds the id of an origin that rations.
/// Pieces are shown with HAVE, taken back with lt_donthave (BEP
/// 54), requests refused with REJECT (BEP 6), and the release is HAVE_ALL (BEP 6). One message of our own,
/// "shoal_origins" in the handshake's "m", goes from a leecher to a rationing origin only: 8 bytes,
/// big-endian, for the id of each other rationing origin that the leecher is connected with. Another one,
/// "shoal_slots", goes between any two of them, and says who has an unchoke slot or wants one (see
/// EqualSlots). ZonePeer has "shoal_zone".
namespace shoal::client {

struct FanOutOptions {
    /// Torrents that start complete ration their pieces until the swarm has them all.
    bool ration = true;
    policy::RationOptions rationing;
    /// A round trip takes less than a piece. Hosts then agree upon who serves whom (see
    /// EqualSlots) and reserve one piece at a time at each other, and who has few neighbours when its first
    /// piece is here looks for more.
    bool short_trips = false;
    policy::UnchokeSlots::Options slots;
    /// Null: the host has none, and treats all peers alike.
    std::shared_ptr<OwnZone> zone;
    int connections = 14;  ///< that a torrent dials, unless the user has chosen a limit
    /// Until a host hangs up on a neighbour that says nothing while others go on (see Pulse), at least. On a
    /// slow link with a full queue a lost segment is repeated after 2, 4, 8 and 16 seconds.
    policy::Duration neighbour_silence = std::chrono::seconds(30);
    /// The session's max_failcount, where neighbours are never to be exchanged for others (see
    /// TurnoverPause).
    std::optional<int> max_failcount;
};

class FanOut {
  public:
    explicit FanOut(const FanOutOptions& options = {});
    FanOut(const FanOut&) = delete;
    FanOut& operator=(const FanOut&) = delete;
    ~FanOut();

    /// Before the first torrent is added.
    void attach(libtorrent::session& session);
    /// Of a torrent that rations or did; from any thread.
    [[nodiscard]] std::optional<policy::Ration::Status> ration_status(
        const libtorrent::info_hash_t& torrent) const;
    /// Connected origins that decide what this torrent gets next. To libtorrent they seem to lack what they
    /// hide. From any thread.
    [[nodiscard]] int rationing_origins(const libtorrent::info_hash_t& torrent) const;
    /// See RationOptions::priority. It lasts while libtorrent has the torrent. From any thread.
    void set_priority(const libtorrent::info_hash_t& torrent, int priority) const;
    /// Returns the descriptors of the torrent's TCP connections by their remote ends. For the network thread.
    [[nodiscard]] std::map<libtorrent::tcp::endpoint, int> tcp_sockets(
        const libtorrent::info_hash_t& torrent) const;

    /// Adds what libtorrent does not know: rationing origins, seeds of other zones, and slow suppliers. Up to
    /// a second
    /// behind; from any thread.
    void add_to(TorrentStatus& status, const libtorrent::info_hash_t& torrent) const;

  private:
    class Session;
    std::shared_ptr<Session> session_;
};

}  // namespace shoal::client
