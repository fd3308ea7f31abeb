#include "client/session/small_torrents/first_dial.hpp"

#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_info.hpp>
#include <utility>

namespace shoal::client {
namespace lt = libtorrent;

std::shared_ptr<FirstDial> FirstDial::of(const lt::torrent_handle& torrent,
                                         std::shared_ptr<SmallTorrents> others) {
    const auto info = torrent.torrent_file();
    if (info == nullptr || info->num_pieces() != 1 || info->total_size() > kTiny) return nullptr;
    if (info->trackers().empty()) return nullptr;
    return std::make_shared<FirstDial>(torrent, std::move(others));
}

FirstDial::~FirstDial() {
    if (is_downloading()) --others().tiny_downloading;
}

void FirstDial::on_state(lt::torrent_status::state_t state) {
    const bool was_downloading = is_downloading();
    KnownSupplier::on_state(state);
    if (is_downloading() == was_downloading) return;
    if (was_downloading) {
        --others().tiny_downloading;
        return dial_all();
    }
    if (++others().tiny_downloading < kMany || had_peers_) return;
    own_limit_ = torrent().max_connections();
    since_ = Clock::now();
    torrent().set_max_connections(1);
}

void FirstDial::on_add_peer(const lt::tcp::endpoint& peer, lt::peer_source_flags_t source,
                            lt::add_peer_flags_t flags) {
    KnownSupplier::on_add_peer(peer, source, flags);
    if (!own_limit_ || source != lt::peer_info::tracker || (flags & filtered)) return;
    // libtorrent first dials the peer that it has heard of in the most ways.
    if (peer == last_supplier()) torrent().connect_peer(peer, lt::peer_info::pex, {});
}

std::shared_ptr<lt::peer_plugin> FirstDial::new_connection(const lt::peer_connection_handle& connection) {
    had_peers_ = true;
    // At its limit libtorrent would throw the first peer out for further ones that dial.
    if (connection.type() == lt::connection_type::bittorrent && !connection.is_outgoing()) dial_all();
    return KnownSupplier::new_connection(connection);
}

void FirstDial::tick() {
    if (own_limit_ && Clock::now() - since_ >= kPatience) dial_all();
}

void FirstDial::dial_all() {
    const auto limit = std::exchange(own_limit_, std::nullopt);
    // The owner may have set another one meanwhile.
    if (limit && torrent().max_connections() == 1) torrent().set_max_connections(*limit);
}

}  // namespace shoal::client
