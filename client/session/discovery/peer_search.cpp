#include "client/session/discovery/peer_search.hpp"

#include <algorithm>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/torrent_status.hpp>
#include <utility>

namespace shoal::client {
namespace lt = libtorrent;

PeerSearch::PeerSearch(lt::session_handle session)
    : session_(std::move(session)),
      usual_peers_(session_.get_settings().get_int(lt::settings_pack::num_want)) {}

void PeerSearch::widen_for(const lt::torrent_handle& torrent, Clock::time_point now) {
    constexpr int kMaxPeers = 200;  // what trackers send at most by default
    constexpr int kFewPeers = 10;
    constexpr std::chrono::seconds kUntilAnnounced{2};  // libtorrent delays the announce by up to a second
    const lt::torrent_status status = torrent.status({});
    const bool mostly_unreachable = status.num_peers < kFewPeers && status.list_peers >= kFewPeers;
    if (status.is_finished || !mostly_unreachable) return;
    if (!wide_until_) ask_for(std::max(usual_peers_, kMaxPeers));
    wide_until_ = now + kUntilAnnounced;
}

void PeerSearch::step(Clock::time_point now) {
    if (!wide_until_ || now < *wide_until_) return;
    wide_until_.reset();
    ask_for(usual_peers_);
}

void PeerSearch::ask_for(int peers) {
    lt::settings_pack settings;
    settings.set_int(lt::settings_pack::num_want, peers);
    session_.apply_settings(std::move(settings));
}

}  // namespace shoal::client
