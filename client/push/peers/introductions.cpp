#include "client/push/peers/introductions.hpp"

#include <algorithm>
#include <utility>

#include "common/net/zone_tag.hpp"

namespace shoal::client::push {
namespace {

/// Tries a machine's addresses in turn.
const Endpoint& address_for(const std::vector<Endpoint>& addresses, std::size_t attempt) {
    return addresses[attempt % addresses.size()];
}

}  // namespace

std::vector<Endpoint> Introductions::join(std::size_t host, std::vector<Endpoint> addresses,
                                          std::vector<Endpoint> origin, bool complete, Clock::time_point now,
                                          const std::string& zone) {
    members_[host] = {std::move(addresses), std::move(origin), now + std::chrono::milliseconds(500),
                      zone == origin_zone_};
    graph_.set_zone(host, zone_tag::hash(zone));
    if (!complete) without_origin_.insert(host);
    std::vector<Endpoint> peers;
    append_addresses(graph_.link(host, complete ? 0 : PeerGraph::kFirstPeers), 0, peers);
    return peers;
}

std::vector<Endpoint> Introductions::add_addresses(std::size_t host,
                                                   const std::vector<IpAddress>& addresses) {
    if (!members_.contains(host)) return {};
    std::vector<Endpoint>& known = members_.at(host).addresses;
    std::vector<Endpoint> added;
    for (const IpAddress& address : addresses) {
        if (address.is_loopback() || std::ranges::count(known, address, &Endpoint::address) > 0) continue;
        added.push_back({address, known.front().port});
        known.push_back(added.back());
    }
    return added;
}

void Introductions::finished(std::size_t host) {
    with_origin_.erase(host);
    without_origin_.erase(host);
}

void Introductions::left(std::size_t host) {
    finished(host);
    graph_.remove(host);
    members_.erase(host);
}

void Introductions::origin_restarted() {
    without_origin_.merge(with_origin_);
    for (auto& [host, member] : members_) {
        member.attempts = 0;
        member.next_help = {};
    }
}

std::vector<Endpoint> Introductions::next_for_origin() {
    std::vector<Endpoint> peers;
    const auto is_local = [this](std::size_t host) { return members_.at(host).in_origin_zone; };
    while (!without_origin_.empty()) {
        auto next = without_origin_.end();
        if (std::cmp_less(std::ranges::count_if(with_origin_, is_local), kOriginLocalNeighbours))
            next = std::ranges::find_if(without_origin_, is_local);
        if (next == without_origin_.end() && with_origin_.size() >= kOriginNeighbours) break;
        if (next == without_origin_.end()) next = without_origin_.begin();
        peers.push_back(members_.at(*next).addresses.front());
        with_origin_.insert(without_origin_.extract(next));
    }
    return peers;
}

Introductions::Help Introductions::help(std::size_t host, const Progress& progress,
                                        Clock::time_point progressed, Clock::time_point now) {
    constexpr std::size_t kFewestPeers = 3;
    constexpr std::size_t kMorePeers = 4;
    constexpr std::chrono::milliseconds kStalledAfter{1500};
    constexpr std::size_t kMostDoublings = 3;
    const auto found = members_.find(host);
    if (found == members_.end() || now < found->second.next_help) return {};
    Member& member = found->second;
    // The origin takes the host's own place in the count.
    const bool lonely = static_cast<std::size_t>(progress.peers) < std::min(kFewestPeers, graph_.size());
    const bool stalled = now - progressed >= kStalledAfter;
    if (!lonely && !stalled) return {};
    const std::size_t attempt = member.attempts++;
    member.next_help = now + kStalledAfter * (1 << std::min(attempt, kMostDoublings));

    Help help;
    append_addresses(graph_.link(host, kMorePeers), 0, help.for_host);
    if (lonely) append_addresses(graph_.some_neighbours(host, 2 * kMorePeers), attempt, help.for_host);
    // A thousand hosts that wait for the first pieces must not all turn to the origin.
    const bool origin_has_room = with_origin_.contains(host) || with_origin_.size() < 2 * kOriginNeighbours;
    if (progress.seeds == 0 && origin_has_room) {
        without_origin_.erase(host);
        const bool was_tried = !with_origin_.insert(host).second;
        if (!member.origin.empty()) help.for_host.push_back(address_for(member.origin, attempt));
        if (was_tried) help.for_origin.push_back(address_for(member.addresses, attempt + 1));
    }
    return help;
}

void Introductions::append_addresses(const std::vector<std::size_t>& hosts, std::size_t attempt,
                                     std::vector<Endpoint>& to) const {
    for (const std::size_t host : hosts) to.push_back(address_for(members_.at(host).addresses, attempt));
}

}  // namespace shoal::client::push
