#include "client/session/internals/dial_now.hpp"

#include <cstdint>
#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <tuple>

#include "client/session/internals/native_types.hpp"

namespace shoal::client {
namespace {

/// In libtorrent 2.0.8 and 2.0.11, resuming restarts a torrent's clocks, and only a real pause adds their
/// time to the totals. Release 2.0.14 has other clocks, which keep running.
void resume_with_same_clocks(const lt::torrent_handle& torrent, auto& native) {
    if constexpr (requires { native.m_seeding_timer; }) {
        torrent.resume();
    } else {
        const std::tuple since(native.m_started, native.m_became_seed, native.m_became_finished);
        torrent.resume();
        std::tie(native.m_started, native.m_became_seed, native.m_became_finished) = since;
    }
}

}  // namespace

void DialNow::dial(const lt::torrent_handle& torrent) {
    const auto native = torrent.native_handle();
    if (native == nullptr) return;
    dialling_ = true;
    torrent.pause();
    // Only a real pause renews this allowance. libtorrent uses all of it up if one peer must wait before it
    // is dialled again, as every peer must whose connection was handed over to stripes.
    native->m_connect_boost_counter = static_cast<std::uint8_t>(
        native->session().settings().get_int(lt::settings_pack::torrent_connect_boost));
    resume_with_same_clocks(torrent, *native);
    dialling_ = false;
}

void DialNow::dial_if_running(const lt::torrent_handle& torrent) {
    const lt::torrent_status status = torrent.status({});
    if (!status.errc && !(status.flags & lt::torrent_flags::paused)) dial(torrent);
}

void DialNow::connect(const lt::torrent_handle& torrent, const lt::tcp::endpoint& peer) {
    const auto native = torrent.native_handle();
    if (native == nullptr || native->is_aborted()) return;
    // libtorrent dials the peers of a tracker first.
    torrent.connect_peer(peer, lt::peer_info::tracker, {});
    if (native->state() != lt::torrent_status::checking_files) dial_if_running(torrent);
}

}  // namespace shoal::client
