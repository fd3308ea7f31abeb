#include "client/session/discovery/dht_rounds.hpp"

#include <algorithm>
#include <libtorrent/torrent_info.hpp>
#include <libtorrent/torrent_status.hpp>
#include <utility>
#include <vector>

#include "client/session/wire/network_thread.hpp"

namespace shoal::client {
namespace lt = libtorrent;

DhtRounds::DhtRounds(lt::session_handle session, const NetworkProfile& network)
    : session_(std::move(session)), network_(network) {}

void DhtRounds::add(const lt::torrent_handle& torrent) {
    if (!network_.public_dht) urgent_.torrents.push_back(torrent);
}

void DhtRounds::step(Clock::time_point now, std::size_t nodes) {
    constexpr std::size_t kMaxInPublic = 4;
    const bool has_doubled = nodes > 0 && nodes >= 2 * least_nodes_;
    const bool has_joined = has_doubled && least_nodes_ == 0;
    least_nodes_ = has_doubled ? nodes : std::min(least_nodes_, nodes);
    if (has_doubled) {
        delay_ = kFirstDelay;
        next_round_ = now;
    }
    const std::chrono::seconds interval(network_.dht_announce_interval);
    Queue& queue = delay_ < interval ? urgent_ : round_;
    if (network_.public_dht ? has_joined : now >= next_round_ && queue.torrents.empty()) {
        std::vector<lt::torrent_handle> all = session_.get_torrents();
        if (network_.public_dht) all.resize(std::min(all.size(), kMaxInPublic));
        // libtorrent's own rounds keep up with so few.
        if (&queue == &urgent_ || std::cmp_greater(all.size(), interval.count()))
            queue.torrents.assign(all.begin(), all.end());
        next_round_ = now + delay_;
        delay_ = std::min(2 * delay_, interval);
    }
    const auto elapsed = now - std::exchange(last_step_, now);
    announce_due(urgent_, elapsed);
    announce_due(round_, elapsed);
}

void DhtRounds::announce_due(Queue& queue, std::chrono::duration<double> elapsed) {
    queue.allowance = std::min(queue.allowance + queue.per_second * elapsed.count(), queue.per_second);
    if (queue.allowance < 1 || queue.torrents.empty()) return;
    on_network_thread(session_, [&] {
        for (; queue.allowance >= 1 && !queue.torrents.empty(); queue.torrents.pop_front()) {
            queue.allowance -= 1;
            unless_removed([&] { announce(queue.torrents.front()); });
        }
    });
}

void DhtRounds::announce(const lt::torrent_handle& torrent) {
    const lt::torrent_status status = torrent.status(lt::torrent_handle::query_torrent_file);
    const auto info = status.torrent_file.lock();
    const bool is_withheld =
        static_cast<bool>(status.flags & (lt::torrent_flags::paused | lt::torrent_flags::disable_dht));
    // libtorrent decides for these, and a download needs the peers.
    if (!status.is_finished || is_withheld || !info || info->priv() || !info->ssl_cert().empty())
        return torrent.force_dht_announce();
    // The torrent's own announce would ping every peer of every reply, which takes several times the packets.
    status.info_hashes.for_each(
        [this](const lt::sha1_hash& hash, lt::protocol_version) { session_.dht_announce(hash); });
}

}  // namespace shoal::client
