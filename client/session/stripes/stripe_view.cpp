#include "client/session/stripes/stripe_view.hpp"

#include <algorithm>
#include <libtorrent/torrent_status.hpp>

#include "client/session/torrent/torrent_control.hpp"
#include "client/session/wire/network_thread.hpp"

namespace shoal::client {

std::vector<PeerDetail> merge_stripe_peers(const std::vector<std::vector<PeerDetail>>& stripes) {
    if (stripes.empty()) return {};
    auto merged = std::ranges::max(stripes, {}, [](const auto& peers) { return peers.size(); });
    for (const auto rate : {&PeerDetail::rate_down, &PeerDetail::rate_up}) {
        const auto sum = [rate](const std::vector<PeerDetail>& peers) {
            double result = 0;
            for (const PeerDetail& peer : peers) result += static_cast<double>(peer.*rate);
            return result;
        };
        double total = 0;
        for (const auto& peers : stripes) total += sum(peers);
        const double listed = sum(merged);
        for (PeerDetail& peer : merged) {
            const double part = listed > 0 ? static_cast<double>(peer.*rate) / listed
                                           : 1 / static_cast<double>(merged.size());
            peer.*rate = static_cast<std::uint64_t>(total * part);
        }
    }
    return merged;
}

void StripeView::to_whole(lt::torrent_handle& torrent, std::uint32_t& piece) const {
    for (std::size_t index = 0; index < stripes.size(); ++index) {
        if (stripes[index].torrent != torrent) continue;
        torrent = whole;
        piece = static_cast<std::uint32_t>(piece * stripes.size() + index);
    }
}

void StripeView::add_to(TorrentStatus& status) const {
    using S = TorrentStatus;
    if (!has_peers) return;
    TorrentStatus busiest;
    std::uint64_t bytes_have = 0;
    for (const Stripe& stripe : stripes) {
        unless_removed([&] {
            TorrentStatus one = on_network_thread(stripe.session, [&] {
                return status_of(stripe.torrent, stripe.fan_out->tcp_sockets(stripe.torrent.info_hashes()));
            });
            stripe.fan_out->add_to(one, stripe.torrent.info_hashes());
            status.origins_at_work = std::max(status.origins_at_work, one.origins_at_work);
            if (one.slow_suppliers.example || one.slow_suppliers.includes_this_host)
                status.slow_suppliers = one.slow_suppliers;
            status.bytes_to_write += one.bytes_to_write;
            bytes_have += one.bytes_have;
            if (one.silent_peer) status.silent_peer = one.silent_peer;
            if (one.lossy_connection) status.lossy_connection = one.lossy_connection;
            if (std::pair(one.peers, one.leechers) > std::pair(busiest.peers, busiest.leechers))
                busiest = one;
        });
    }
    // The stripes have all verified pieces too, and the blocks of those that they are downloading.
    status.bytes_have = std::clamp(bytes_have, status.bytes_have, std::max(status.bytes, status.bytes_have));
    for (const auto count :
         {&S::peers, &S::seeds, &S::leechers, &S::rationing_origins, &S::peers_ahead, &S::peers_choking,
          &S::peers_offering, &S::peers_sending, &S::receiving_waits_for_limit, &S::receiving_waits_for_disk,
          &S::peers_asking, &S::peers_served, &S::sending_waits_for_limit, &S::sending_waits_for_disk})
        status.*count += busiest.*count;
}

void StripeView::add_to(TorrentActivity& activity) const {
    activity.failed += failed;
    TorrentActivity busiest;
    for (const Stripe& stripe : stripes) {
        unless_removed([&] {
            TorrentActivity one = activity_of(0, stripe.torrent.status({}));
            one.seeds += stripe.fan_out->rationing_origins(stripe.torrent.info_hashes());
            activity.rate_down += one.rate_down;
            activity.rate_up += one.rate_up;
            if (one.peers > busiest.peers) busiest = one;
        });
    }
    activity.peers += busiest.peers;
    activity.seeds += busiest.seeds;
}

void StripeView::add_to(std::vector<PeerDetail>& peers) const {
    std::vector<std::vector<PeerDetail>> of_stripes;
    for (const Stripe& stripe : stripes)
        unless_removed([&] { of_stripes.push_back(peers_of(stripe.torrent)); });
    for (PeerDetail& peer : merge_stripe_peers(of_stripes)) peers.push_back(std::move(peer));
}

void StripeView::add_to(std::vector<int>& availability) const {
    for (std::size_t index = 0; index < stripes.size(); ++index) {
        std::vector<int> own;
        unless_removed([&] { stripes[index].torrent.piece_availability(own); });
        for (std::size_t piece = 0;
             piece < own.size() && piece * stripes.size() + index < availability.size(); ++piece)
            availability[piece * stripes.size() + index] += own[piece];
    }
}

}  // namespace shoal::client
