#include "client/push/peers/peer_graph.hpp"

#include <algorithm>
#include <utility>

namespace shoal::client::push {

std::vector<std::size_t> PeerGraph::link(std::size_t host, std::size_t count) {
    std::set<std::size_t>& own = neighbours_[host];
    // Choosing the hosts with the fewest neighbours would link each to the latest ones, and form a long
    // chain.
    std::vector<std::size_t> local;
    std::vector<std::size_t> remote;
    const std::uint32_t zone = zones_[host];
    for (const auto& [other, theirs] : neighbours_)
        if (other != host && theirs.size() < kMaxNeighbours && !own.contains(other))
            (zones_[other] == zone ? local : remote).push_back(other);
    count = std::min(count, kMaxNeighbours - own.size());
    std::vector<std::size_t> chosen = sample(std::move(local), count - std::min(count / 4, remote.size()));
    for (const std::size_t other : sample(std::move(remote), count - chosen.size())) chosen.push_back(other);
    for (const std::size_t other : chosen) {
        own.insert(other);
        neighbours_[other].insert(host);
    }
    return chosen;
}

void PeerGraph::remove(std::size_t host) {
    const auto removed = neighbours_.extract(host);
    if (!removed) return;
    for (const std::size_t other : removed.mapped()) neighbours_[other].erase(host);
}

std::vector<std::size_t> PeerGraph::some_neighbours(std::size_t host, std::size_t count) {
    const std::set<std::size_t>& all = neighbours_.at(host);
    return sample({all.begin(), all.end()}, count);
}

std::vector<std::size_t> PeerGraph::sample(std::vector<std::size_t> hosts, std::size_t count) {
    std::shuffle(hosts.begin(), hosts.end(), random_);
    hosts.resize(std::min(count, hosts.size()));
    return hosts;
}

}  // namespace shoal::client::push
