#include "client/session/internals/payload_totals.hpp"

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {

void add_payload(const lt::torrent_handle& torrent, std::int64_t downloaded, std::int64_t uploaded) {
    if (const auto native = torrent.native_handle()) native->m_stat.add_stat(downloaded, uploaded);
}

}  // namespace shoal::client::internals
