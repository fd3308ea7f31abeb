#include "client/session/wire/connection.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <libtorrent/peer_info.hpp>

#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

std::uint8_t message_id(const lt::bdecode_node& handshake, std::string_view name) {
    const auto messages = handshake.dict_find_dict("m");
    const auto id = messages ? messages.dict_find_int_value({name.data(), name.size()}, 0) : std::int64_t{0};
    return static_cast<std::uint8_t>(id > 0 && id <= UINT8_MAX ? id : 0);
}

void send(const lt::peer_connection_handle& to, const std::string& message) {
    auto copy = to;
    if (copy.native_handle() == nullptr || copy.is_disconnecting()) return;
    copy.send_buffer(message.data(), static_cast<int>(message.size()));
}

void unchoke(const lt::peer_connection_handle& peer) {
    if (peer.native_handle() == nullptr || !peer.is_choked()) {
        send(peer, wire::unchoke());
        return;
    }
    auto copy = peer;
    copy.maybe_unchoke_this_peer();
}

bool waits_for_reads(const libtorrent::peer_connection_handle& peer) {
    if (peer.native_handle() == nullptr) return false;
    libtorrent::peer_info info;
    peer.get_peer_info(info);
    return info.pending_disk_read_bytes > 0;
}

bool waits_to_receive(const lt::peer_connection_handle& peer) {
    if (peer.native_handle() == nullptr) return false;
    lt::peer_info info;
    peer.get_peer_info(info);
    return static_cast<bool>(info.read_state & (lt::peer_info::bw_limit | lt::peer_info::bw_disk));
}

void hang_up(const lt::peer_connection_handle& on, lt::errors::error_code_enum why) {
    auto copy = on;
    if (copy.native_handle() == nullptr || copy.is_disconnecting()) return;
    copy.disconnect(why, lt::operation_t::bittorrent);
}

bool is_hang_up(const lt::error_code& why) {
    namespace error = boost::asio::error;
    return why == error::eof || why == error::connection_reset || why == error::broken_pipe ||
           why == boost::asio::ssl::error::stream_truncated;
}

}  // namespace shoal::client
