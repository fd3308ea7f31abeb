#include "client/session/internals/announced_id.hpp"

#include <algorithm>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {

void change_announced_id(const lt::torrent_handle& torrent, std::size_t offset, std::string_view bytes) {
    if (const auto native = torrent.native_handle())
        std::ranges::copy(bytes, native->m_peer_id.data() + offset);
}

}  // namespace shoal::client::internals
