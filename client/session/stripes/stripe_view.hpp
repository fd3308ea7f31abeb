#pragma once

#include <cstdint>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <vector>

#include "client/session/fanout/fan_out.hpp"
#include "client/swarm/torrent_activity.hpp"
#include "client/swarm/torrent_status.hpp"

namespace shoal::client {

/// Returns the peers of the stripe that has the most, with rates that add up to those of all stripes. With
/// several peers, each one's part is an estimate from that stripe.
[[nodiscard]] std::vector<PeerDetail> merge_stripe_peers(const std::vector<std::vector<PeerDetail>>& stripes);

/// A torrent's stripes at one moment, for the thread that drives the Swarm. Its functions add them to what
/// the main session reports of the torrent. Bytes and rates are sums. A host has a connection in every
/// stripe, so peers are taken from the stripe that has the most.
struct StripeView {
    struct Stripe {
        libtorrent::torrent_handle torrent;
        libtorrent::session_handle session;
        const FanOut* fan_out = nullptr;
    };

    libtorrent::torrent_handle whole;
    std::vector<Stripe> stripes;  ///< empty if none run now
    bool has_peers = false;
    std::uint64_t failed = 0;  ///< over the same period as the main session's totals

    /// If `torrent` is one of the stripes, changes both arguments to name the piece in the whole torrent.
    void to_whole(libtorrent::torrent_handle& torrent, std::uint32_t& piece) const;

    void add_to(TorrentStatus& status) const;
    void add_to(TorrentActivity& activity) const;
    void add_to(std::vector<PeerDetail>& peers) const;
    /// @param availability  for each piece of the whole torrent, how many peers have it; empty for a seed
    void add_to(std::vector<int>& availability) const;
};

}  // namespace shoal::client
