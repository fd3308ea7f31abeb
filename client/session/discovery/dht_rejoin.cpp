#include "client/session/discovery/dht_rejoin.hpp"

#include <algorithm>
#include <libtorrent/session_params.hpp>
#include <libtorrent/torrent_info.hpp>

#include "client/session/torrent/torrent_params.hpp"
#include "common/net/host_and_port.hpp"

namespace shoal::client {
namespace lt = libtorrent;

DhtRejoin::DhtRejoin(lt::session_handle session, const SessionProfile& profile)
    : session_(std::move(session)),
      enabled_(profile.dht),
      max_delay_(network_profile(profile.network).dht_announce_interval) {
    for (const std::string& node : profile.dht_bootstrap)
        if (is_host_and_port(node)) nodes_.push_back(dht_node_of(node));
    bootstrap_nodes_ = nodes_.size();
}

void DhtRejoin::add_nodes(const lt::add_torrent_params& params) {
    for (const Node& node : params.dht_nodes) add_node(node);
    if (!params.ti) return;
    for (const Node& node : params.ti->nodes()) add_node(node);
}

void DhtRejoin::add_node(const Node& node) {
    constexpr std::size_t kMaxTorrentNodes = 100;  // a manifest may name any number
    if (std::ranges::contains(nodes_, node)) return;
    if (nodes_.size() == bootstrap_nodes_ + kMaxTorrentNodes)
        nodes_.erase(nodes_.begin() + static_cast<std::ptrdiff_t>(bootstrap_nodes_));
    nodes_.push_back(node);
    delay_ = kFirstDelay;
    next_attempt_ = {};
}

std::chrono::milliseconds DhtRejoin::left(Clock::time_point now) const {
    if (!is_active()) return std::chrono::milliseconds::max();
    return std::chrono::ceil<std::chrono::milliseconds>(std::max(next_check_, now) - now);
}

void DhtRejoin::step(Clock::time_point now) {
    if (!is_active() || now < next_check_) return;
    table_size_ = session_.session_state(lt::session_handle::save_dht_state).dht_state.nodes.size();
    // Downloads wait for the first answer.
    const bool expects_answer = table_size_ == 0 && delay_ <= 2 * kFirstDelay;
    next_check_ = now + (expects_answer ? std::chrono::milliseconds(5) : kFirstDelay);
    if (table_size_ > 0) delay_ = kFirstDelay;
    if (now < (table_size_ > 0 ? next_reminder_ : next_attempt_)) return;
    for (const Node& node : nodes_) session_.add_dht_node(node);
    next_attempt_ = now + delay_;
    next_reminder_ = now + max_delay_;
    delay_ = std::min(2 * delay_, max_delay_);
}

}  // namespace shoal::client
