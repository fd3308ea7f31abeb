#include "client/swarm/torrent_status.hpp"

#include <algorithm>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <vector>

#include "client/session/torrent/torrent_control.hpp"

namespace shoal::client {
namespace {

using info = lt::peer_info;

TorrentStatus::State state_of(const lt::torrent_status& status) {
    switch (status.state) {
        case lt::torrent_status::downloading_metadata:
            return TorrentStatus::State::kMetadata;
        case lt::torrent_status::downloading:
            return TorrentStatus::State::kDownloading;
        case lt::torrent_status::finished:
        case lt::torrent_status::seeding:
            return TorrentStatus::State::kSeeding;
        default:
            return TorrentStatus::State::kChecking;
    }
}

void count_what_it_gives(const info& peer, TorrentStatus& status) {
    if (!(peer.flags & info::interesting)) return;
    if (peer.flags & info::remote_choked) {
        ++status.peers_choking;
    } else {
        ++status.peers_offering;
        if (peer.payload_down_speed > 0) ++status.peers_sending;
    }
    if (peer.read_state & info::bw_limit) ++status.receiving_waits_for_limit;
    if (peer.read_state & info::bw_disk) ++status.receiving_waits_for_disk;
}

void count_what_it_gets(const info& peer, TorrentStatus& status) {
    if (!(peer.flags & info::remote_interested)) return;
    ++status.peers_asking;
    if (!(peer.flags & info::choked)) ++status.peers_served;
    if (peer.write_state & info::bw_limit) ++status.sending_waits_for_limit;
    if (peer.write_state & info::bw_disk) ++status.sending_waits_for_disk;
}

void examine_connection(const info& peer, int socket, TorrentStatus& status) {
    constexpr std::chrono::seconds kSilentAfter{3};
    const bool awaits_data = peer.download_queue_length > 0 && !(peer.flags & info::remote_choked) &&
                             !(peer.read_state & (info::bw_limit | info::bw_disk));
    if (!awaits_data && !(peer.flags & info::remote_interested)) return;
    const std::optional<TcpHealth> health = tcp_health(socket);
    if (!health) return;
    if (health->loses_large_packets()) status.lossy_connection = health;
    if (!awaits_data || health->since_data < kSilentAfter || health->timeouts > 0) return;
    if (!status.silent_peer || health->since_data > status.silent_peer->connection.since_data)
        status.silent_peer = SilentPeer{*health, peer.total_download > 0};
}

void count_peers(const lt::torrent_handle& torrent, const std::map<lt::tcp::endpoint, int>& sockets,
                 TorrentStatus& status) {
    std::vector<info> peers;
    torrent.get_peer_info(peers);
    for (const info& peer : peers) {
        if (peer.flags & (info::handshake | info::connecting)) continue;
        ++status.peers;
        if (peer.flags & info::seed) {
            ++status.seeds;
        } else if (!(peer.flags & info::upload_only)) {
            ++status.leechers;
        }
        if (peer.pending_disk_bytes > 0)
            status.bytes_to_write += static_cast<std::uint64_t>(peer.pending_disk_bytes);
        if (peer.num_pieces > std::int64_t{status.pieces_have} + status.pieces / 10) ++status.peers_ahead;
        count_what_it_gives(peer, status);
        count_what_it_gets(peer, status);
        if (const auto socket = sockets.find(peer.ip);
            socket != sockets.end() && peer.connection_type == info::standard_bittorrent)
            examine_connection(peer, socket->second, status);
    }
}

}  // namespace

TorrentStatus status_of(const lt::torrent_handle& torrent, const std::map<lt::tcp::endpoint, int>& sockets) {
    const lt::torrent_status from = torrent.status(lt::torrent_handle::query_accurate_download_counters);
    TorrentStatus status;
    status.state = state_of(from);
    if (const auto content = torrent.torrent_file()) {
        status.pieces = static_cast<std::uint32_t>(content->num_pieces());
        status.bytes = static_cast<std::uint64_t>(from.total_wanted);
    }
    status.pieces_have = static_cast<std::uint32_t>(from.num_pieces);
    status.bytes_have = static_cast<std::uint64_t>(from.total_wanted_done);
    status.downloaded = static_cast<std::uint64_t>(from.total_payload_download);
    status.uploaded = static_cast<std::uint64_t>(from.total_payload_upload);
    status.peers_known = from.list_peers;
    if (from.num_incomplete >= 0) status.tracker_leechers = from.num_incomplete;
    if (from.num_complete >= 0) status.tracker_seeds = from.num_complete;
    count_peers(torrent, sockets, status);
    return status;
}

}  // namespace shoal::client
