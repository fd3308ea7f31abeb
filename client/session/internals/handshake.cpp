#include "client/session/internals/handshake.hpp"

#include <string_view>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {

std::string own_peer_id(const libtorrent::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? std::string() : native->our_pid().to_string();
}

void erase_extended_handshake(const libtorrent::bdecode_node& handshake) {
    static constexpr std::string_view kEmpty = "de";  // the node refers to these bytes
    const_cast<libtorrent::bdecode_node&>(handshake) =
        libtorrent::bdecode({kEmpty.data(), static_cast<std::ptrdiff_t>(kEmpty.size())});
}

void ignore_v2_claim(const libtorrent::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    auto* const peer = native == nullptr ? nullptr : native->peer_info_struct();
    if (peer != nullptr && !connection.associated_torrent().info_hashes().has_v2()) peer->protocol_v2 = false;
}

}  // namespace shoal::client::internals
