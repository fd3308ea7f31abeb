#include "client/session/fanout/rack_dialling.hpp"

#include <algorithm>
#include <utility>

#include "client/session/wire/connection.hpp"
#include "client/swarm/session_profile.hpp"

namespace shoal::client {

RackDialling::RackDialling(libtorrent::torrent_handle torrent, std::string rack, std::uint64_t self,
                           policy::RackNeighbours::Options options, policy::TimePoint now)
    : torrent_(std::move(torrent)),
      rack_(std::move(rack)),
      neighbours_(self, options, now),
      usual_connections_(static_cast<int>(options.connections)) {}

void RackDialling::search() {
    if (rack_.empty() || torrent_.max_connections() != usual_connections_) return;
    searches_ = true;
    most_connections_ = usual_connections_;
    dials_until_ = kRackSearch;
    torrent_.set_max_connections(dials_until_);
}

void RackDialling::left(policy::PeerId peer) {
    neighbours_.left(peer);
    outsiders_.erase(peer);
}

policy::PeerId RackDialling::joined(const Connection& connection, std::string_view rack, std::uint64_t host,
                                    policy::TimePoint now) {
    const policy::PeerId id = next_peer_++;
    if (rack == rack_) {
        neighbours_.mate_joined(id, !mates_seen_.insert(connection.pid()).second, now);
    } else {
        neighbours_.outsider_joined(id, host);
        outsiders_.emplace(id, connection);
    }
    for (const policy::PeerId surplus : neighbours_.too_many()) {
        if (surplus == id)
            continue;  // libtorrent still reads its handshake: it goes with the next one, or a tick
        if (const auto found = outsiders_.extract(surplus))
            hang_up(found.mapped(), libtorrent::errors::too_many_connections);
    }
    return id;
}

bool RackDialling::is_too_many(policy::PeerId peer) const {
    const auto surplus = neighbours_.too_many();
    return std::find(surplus.begin(), surplus.end(), peer) != surplus.end();
}

void RackDialling::limit(int connections, policy::TimePoint now) {
    if (rack_.empty()) return;
    // The limit belongs to whoever set it, and it is given back. Never below what there is, whose surplus
    // libtorrent would throw out: the origin too, which seems to have nothing for us.
    const int limit = torrent_.max_connections();
    if (limit != dials_until_) {
        most_connections_ = limit;
        searches_ = false;
    }
    if (searches_ && connections == 0) return;
    dials_until_ = searches_ ? std::max(most_connections_, connections) : most_connections_;
    if (neighbours_.settled(now))
        dials_until_ = std::max(1, connections + static_cast<int>(neighbours_.missing()));
    if (dials_until_ != limit) torrent_.set_max_connections(dials_until_);
}

}  // namespace shoal::client
