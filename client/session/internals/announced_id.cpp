#include "client/session/internals/announced_id.hpp"

#include <algorithm>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {

void change_announced_id(const lt::torrent_handle& torrent, std::size_t offset, std::string_view bytes) {
    if (const auto native = torrent.native_handle())
        std::ranges::copy(bytes, native->m_peer_id.data() + offset);
}

std::string announced_id(const lt::torrent_handle& torrent) {
    const auto native = torrent.native_handle();
    return native ? native->m_peer_id.to_string() : std::string();
}

}  // namespace shoal::client::internals
