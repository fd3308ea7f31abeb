#include "client/session/internals/connection_state.hpp"

#include <algorithm>
#include <cstdint>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace lt = libtorrent;

namespace {

/// Names two protected members. The library does not export the functions that set them.
struct RequestQueue : lt_private::peer_connection {
    static constexpr auto kDesired = &RequestQueue::m_desired_queue_size;
    static constexpr auto kMax = &RequestQueue::m_max_out_request_queue;
};

struct PeerPieces : lt_private::peer_connection {
    static constexpr auto kPieces = &PeerPieces::m_have_piece;
};

}  // namespace

lt::tcp::socket* tcp_socket(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    if (native == nullptr) return nullptr;
    lt::aux::socket_type& socket = native->get_socket();
    if (auto* const plain = stream_of<lt::tcp::socket>(&socket)) return plain;
    if (auto* const tls = stream_of<lt_private::ssl_stream<lt::tcp::socket>>(&socket))
        return &tls->next_layer();
    return nullptr;
}

int piece_count(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? 0 : native->num_have_pieces();
}

lt::bitfield pieces_of(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? lt::bitfield() : lt::bitfield(*native.*PeerPieces::kPieces);
}

bool has_piece(const lt::peer_connection_handle& connection, int piece) {
    const auto native = connection.native_handle();
    if (native == nullptr) return false;
    const lt::bitfield& pieces = *native.*PeerPieces::kPieces;
    return piece < pieces.size() && pieces[piece];
}

int unsent_bytes(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? 0 : native->send_buffer_size();
}

int request_depth(const lt::peer_connection_handle& connection) {
    const auto native = connection.native_handle();
    return native == nullptr ? 0 : *native.*RequestQueue::kDesired;
}

void set_request_depth(const lt::peer_connection_handle& connection, int blocks) {
    const auto native = connection.native_handle();
    if (native == nullptr) return;
    *native.*RequestQueue::kDesired =
        static_cast<std::uint16_t>(std::min<int>(blocks, *native.*RequestQueue::kMax));
}

void limit_request_depth(const lt::peer_connection_handle& connection, int blocks) {
    const auto native = connection.native_handle();
    if (native == nullptr) return;
    for (const auto member : {RequestQueue::kMax, RequestQueue::kDesired})
        *native.*member = static_cast<std::uint16_t>(std::min<int>(*native.*member, blocks));
}

void reserve_adjacent_blocks(const lt::peer_connection_handle& connection, int blocks) {
    if (const auto native = connection.native_handle()) native->prefer_contiguous_blocks(blocks);
}

}  // namespace shoal::client::internals
