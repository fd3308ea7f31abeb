#include "client/policy/link_window.hpp"

#include <algorithm>
#include <utility>

namespace shoal::policy {
namespace {

// Pieces that share a full link differ by less than this factor.
constexpr double kSlowerThanTheQuickest = 8;
constexpr Duration kProbeInterval = std::chrono::seconds(1);

}  // namespace

LinkWindow::TorrentId LinkWindow::join(Torrent& torrent, const Window& fresh) {
    // What the window has learned was true of other peers.
    if (line_.empty() && places_.empty()) {
        window_ = fresh;
        recent_ = {};
    }
    torrents_[next_id_] = &torrent;
    return next_id_++;
}

void LinkWindow::leave(TorrentId torrent) {
    while (places_.contains(torrent)) {
        const Place& last = places_[torrent].back();
        ended({torrent, last.peer, last.index});
    }
    torrents_.erase(torrent);
    set_wanting(torrent, false, {}, {});
    held_.erase(torrent);
    to_tell_.erase(torrent);
}

LinkWindow::TorrentId LinkWindow::to_the_back(TorrentId torrent) {
    const TorrentId last = next_id_++;
    const auto rename = [&](auto& map) {
        auto entry = map.extract(torrent);
        if (entry.empty()) return;
        entry.key() = last;
        map.insert(std::move(entry));
    };
    rename(torrents_);
    set_wanting(torrent, false, {}, {});
    rename(places_);
    if (held_.erase(torrent) > 0) held_.insert(last);
    if (to_tell_.erase(torrent) > 0) to_tell_.insert(last);
    return last;
}

void LinkWindow::peer_left(HostId host) {
    --hosts_[host].peers;
    forget_if_unused(host);
}

void LinkWindow::forget_if_unused(HostId host) {
    if (hosts_[host].peers == 0 && hosts_[host].pieces == 0) hosts_.erase(host);
}

void LinkWindow::set_wanting(TorrentId torrent, bool wants, Rank rank, TimePoint now) {
    if (!wants && !line_.contains(torrent)) return;
    Waiting& waiting = line_.try_emplace(torrent, Waiting{rank, now}).first->second;
    if (!wants || waiting.rank != rank) order_.erase({std::exchange(waiting.rank, rank), torrent});
    if (wants)
        order_.insert({rank, torrent});
    else
        line_.erase(torrent);
}

void LinkWindow::serve(TimePoint now) {
    // A torrent that is alone knows the load of every host itself.
    while ((line_.size() > 1 && serve_one(Torrent::Hosts::kBelowTheirPart, now)) ||
           serve_one(Torrent::Hosts::kAny, now)) {
    }
    if (refused_) return;
    for (const TorrentId torrent : std::exchange(held_, {})) {
        torrents_.at(torrent)->end_hold(now);
        to_tell_.insert(torrent);
    }
}

bool LinkWindow::serve_one(Torrent::Hosts hosts, TimePoint now) {
    refused_ = false;
    for (auto next = order_.begin(); next != order_.end();) {
        // Its turn may take it out of the line.
        const TorrentId torrent = (next++)->second;
        if (!torrents_.at(torrent)->full(now)) {
            if (give_turn(torrent, hosts, now)) return true;
            continue;
        }
        refused_ = true;
        // Only its own slow pieces can make the window fuller for one torrent than for the next.
        if (!places_.contains(torrent)) return false;
    }
    return false;
}

bool LinkWindow::give_turn(TorrentId torrent, Torrent::Hosts hosts, TimePoint now) {
    if (!torrents_.at(torrent)->hand_out_one(hosts, now)) return false;
    if (const auto waiting = line_.find(torrent); waiting != line_.end()) waiting->second.since = now;
    to_tell_.insert(torrent);
    return true;
}

void LinkWindow::tick(TimePoint now) {
    if (now - probed_ < kProbeInterval) return;
    probed_ = now;
    serve(now);
    auto longest = line_.end();
    for (auto one = line_.begin(); one != line_.end(); ++one) {
        if (!places_.contains(one->first) &&
            (longest == line_.end() || one->second.since < longest->second.since))
            longest = one;
    }
    if (longest == line_.end() || now - longest->second.since < kProbeInterval) return;
    // Where a piece takes minutes, one more each second would be hundreds.
    if (others(longest->first, now).unsent >= 2 * size()) return;
    longest->second.since = now;  // also where it has nothing for anybody: the next one is to try then
    give_turn(longest->first, Torrent::Hosts::kAny, now);
}

void LinkWindow::tell() {
    while (!to_tell_.empty()) torrents_.at(to_tell_.extract(to_tell_.begin()).value())->had_a_turn();
}

void LinkWindow::handed_out(const Piece& piece, HostId host, std::uint32_t bytes, TimePoint now) {
    places_[piece.torrent].push_back({piece.peer, piece.index, host, bytes, now});
    ++hosts_[host].pieces;
}

void LinkWindow::sent_whole(const Piece& piece) {
    const auto places = places_.find(piece.torrent);
    if (places == places_.end()) return;
    for (Place& place : places->second) {
        if (place.peer == piece.peer && place.index == piece.index) place.sent = true;
    }
}

void LinkWindow::ended(const Piece& piece) {
    const auto places = places_.find(piece.torrent);
    if (places == places_.end()) return;
    const auto place = std::find_if(places->second.begin(), places->second.end(), [&](const Place& one) {
        return one.peer == piece.peer && one.index == piece.index;
    });
    if (place == places->second.end()) return;
    --hosts_[place->host].pieces;
    forget_if_unused(place->host);
    places->second.erase(place);
    if (places->second.empty()) places_.erase(places);
}

void LinkWindow::completed(TimePoint now, std::uint32_t bytes, Duration took, bool limited) {
    recent_[arrivals_++ % recent_.size()] = {took, bytes};
    window_.completed(now, bytes, took, limited);
}

bool LinkWindow::is_slow(const Place& place, TimePoint now) const {
    return std::any_of(recent_.begin(), recent_.end(), [&](const Arrival& arrival) {
        if (arrival.bytes == 0) return false;
        // A smaller piece is not quicker in proportion: it needs the same round trips.
        const double larger = std::max(1.0, static_cast<double>(place.bytes) / arrival.bytes);
        return now - place.since > arrival.took * (kSlowerThanTheQuickest * larger);
    });
}

LinkWindow::Load LinkWindow::others(TorrentId torrent, TimePoint now) const {
    Load load;
    for (const auto& [owner, places] : places_) {
        if (owner == torrent) continue;
        for (const Place& place : places) {
            if (is_slow(place, now)) continue;
            ++load.pieces;
            if (!place.sent) ++load.unsent;
        }
    }
    return load;
}

bool LinkWindow::below_its_part(HostId host) const {
    const auto found = hosts_.find(host);
    return found == hosts_.end() || found->second.pieces * hosts_.size() < size();
}

bool LinkWindow::crowded(TorrentId torrent) const {
    return refused_ && line_.size() > line_.count(torrent);
}

}  // namespace shoal::policy
