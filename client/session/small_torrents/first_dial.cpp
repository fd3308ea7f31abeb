#include "client/session/small_torrents/first_dial.hpp"

#include <libtorrent/peer_info.hpp>
#include <libtorrent/torrent_info.hpp>
#include <utility>

namespace shoal::client {
namespace lt = libtorrent;

namespace {

class DialledFirst : public lt::peer_plugin {
  public:
    DialledFirst(lt::tcp::endpoint peer, std::weak_ptr<FirstDial> torrent)
        : peer_(std::move(peer)), torrent_(std::move(torrent)) {}

    bool on_have_none() override {
        if (const auto torrent = torrent_.lock()) torrent->dial_all();
        return false;
    }
    bool on_piece(const lt::peer_request&, lt::span<const char>) override {
        if (const auto torrent = torrent_.lock()) torrent->supplied_by(peer_);
        return false;
    }

  private:
    lt::tcp::endpoint peer_;
    std::weak_ptr<FirstDial> torrent_;
};

}  // namespace

std::shared_ptr<FirstDial> FirstDial::of(const lt::torrent_handle& torrent,
                                         std::shared_ptr<TinyTorrents> others) {
    const auto info = torrent.torrent_file();
    if (info == nullptr || info->num_pieces() != 1 || info->total_size() > kTiny) return nullptr;
    if (info->trackers().empty()) return nullptr;
    return std::make_shared<FirstDial>(torrent, std::move(others));
}

FirstDial::FirstDial(lt::torrent_handle torrent, std::shared_ptr<TinyTorrents> others)
    : torrent_(std::move(torrent)), others_(std::move(others)) {}

FirstDial::~FirstDial() {
    if (downloading_) --others_->downloading;
}

void FirstDial::on_state(lt::torrent_status::state_t state) {
    const bool downloading = state == lt::torrent_status::downloading;
    if (std::exchange(downloading_, downloading) == downloading) return;
    if (!downloading) {
        --others_->downloading;
        return dial_all();
    }
    if (++others_->downloading < kMany || had_peers_) return;
    own_limit_ = torrent_.max_connections();
    since_ = Clock::now();
    torrent_.set_max_connections(1);
}

void FirstDial::on_add_peer(const lt::tcp::endpoint& peer, lt::peer_source_flags_t source,
                            lt::add_peer_flags_t flags) {
    if (!own_limit_ || source != lt::peer_info::tracker || (flags & filtered)) return;
    // libtorrent first dials the peer that it has heard of in the most ways.
    if (peer == others_->last_supplier) torrent_.connect_peer(peer, lt::peer_info::pex, {});
}

std::shared_ptr<lt::peer_plugin> FirstDial::new_connection(const lt::peer_connection_handle& connection) {
    had_peers_ = true;
    if (!downloading_ || connection.type() != lt::connection_type::bittorrent) return nullptr;
    if (connection.is_outgoing())
        return std::make_shared<DialledFirst>(connection.remote(), weak_from_this());
    // At its limit libtorrent would throw the first peer out for further ones that dial.
    dial_all();
    return nullptr;
}

void FirstDial::tick() {
    if (own_limit_ && Clock::now() - since_ >= kPatience) dial_all();
}

void FirstDial::dial_all() {
    const auto limit = std::exchange(own_limit_, std::nullopt);
    // The owner may have set another one meanwhile.
    if (limit && torrent_.max_connections() == 1) torrent_.set_max_connections(*limit);
}

}  // namespace shoal::client
