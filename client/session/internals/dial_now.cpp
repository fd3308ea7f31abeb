#include "client/session/internals/dial_now.hpp"

#include <cstdint>
#include <libtorrent/aux_/session_settings.hpp>
#include <libtorrent/torrent.hpp>

namespace shoal::client {

void DialNow::dial(const lt::torrent_handle& torrent) {
    dialling_ = true;
    torrent.pause();
    dialling_ = false;
    // Only a real pause renews this allowance. libtorrent uses all of it up if one peer must wait before it
    // is dialled again, as every peer must whose connection was handed over to stripes.
    if (const auto native = torrent.native_handle())
        native->m_connect_boost_counter = static_cast<std::uint8_t>(
            native->session().settings().get_int(lt::settings_pack::torrent_connect_boost));
    torrent.resume();
}

}  // namespace shoal::client
