#include "client/session/internals/peer_list.hpp"

#include <libtorrent/torrent_handle.hpp>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace lt = libtorrent;

namespace {

/// libtorrent counts the reconnections that it made without a delay, and allows two. That count also records
/// which handshakes were tried.
constexpr std::uint32_t kPlainWasTried = 1;
constexpr std::uint32_t kBothWereTried = 2;

lt_private::torrent_peer* entry_of(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? nullptr : native->peer_info_struct();
}

}  // namespace

bool forget_attempt(const lt::peer_connection_handle& ended) {
    lt_private::torrent_peer* const peer = entry_of(ended);
    if (peer == nullptr || peer->connection == nullptr) return false;
    // libtorrent is about to record the failure, which it does only for an entry that has a connection.
    peer->connection = nullptr;
    peer->connectable = false;
    peer->last_connected = 0;
    peer->fast_reconnects = 0;
    return true;
}

bool begin_with_plain_handshake(const lt::peer_connection_handle& connection, bool always) {
    lt_private::torrent_peer* const peer = entry_of(connection);
    if (peer == nullptr || peer->fast_reconnects != 0 || (peer->pe_support && !always)) return false;
    peer->pe_support = false;  // libtorrent inverts this whenever a handshake fails
    peer->fast_reconnects = kPlainWasTried;
    return true;
}

bool reconnect(const lt::peer_connection_handle& ended) {
    const lt::torrent_handle torrent = ended.associated_torrent();
    if (!torrent.is_valid() || !forget_attempt(ended)) return false;
    torrent.connect_peer(ended.remote(), entry_of(ended)->peer_source(), {});
    return true;
}

void reconnect_encrypted(const lt::peer_connection_handle& ended) {
    if (reconnect(ended)) entry_of(ended)->fast_reconnects = kBothWereTried;
}

std::vector<lt::tcp::endpoint> lift_bans(const lt::torrent_handle& torrent,
                                         const std::function<bool(const lt::tcp::endpoint&)>& stays_banned) {
    const auto native = torrent.native_handle();
    std::vector<lt::tcp::endpoint> lifted;
    if (native == nullptr || native->m_peer_list == nullptr) return lifted;
    for (lt_private::torrent_peer* const peer : *native->m_peer_list) {
        if (peer->hashfails == 0 || peer->is_i2p_addr) continue;  // it also bans this host's own address
        peer->trust_points = 0;
        const lt::tcp::endpoint endpoint(
            peer->is_v6_addr ? lt::address(lt::address_v6(static_cast<lt_private::ipv6_peer*>(peer)->addr))
                             : lt::address(static_cast<lt_private::ipv4_peer*>(peer)->addr),
            peer->port);
        if (!peer->banned || stays_banned(endpoint)) continue;
        if (peer->connectable) lifted.push_back(endpoint);
        peer->banned = false;
        peer->connectable = false;
        peer->last_connected = 0;
        peer->fast_reconnects = 0;
    }
    return lifted;
}

}  // namespace shoal::client::internals
