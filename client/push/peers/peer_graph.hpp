#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <vector>

namespace shoal::client::push {

/// A random graph that grows one host at a time, with a bounded number of neighbours for each. Hosts are
/// numbers.
class PeerGraph {
  public:
    /// A session opens at most 20 connections, one of which may be to the origin, and accepts up to 60.
    static constexpr std::size_t kFirstPeers = 16;
    static constexpr std::size_t kMaxNeighbours = 40;

    explicit PeerGraph(std::uint64_t seed) : random_(seed) {}

    /// Must precede link(), unless the host has no zone.
    void set_zone(std::size_t host, std::uint32_t zone) { zones_[host] = zone; }
    /// Adds the host if it is new, and links it with up to `count` more hosts, which it returns. Three in
    /// four are of its own zone, if there are that many.
    std::vector<std::size_t> link(std::size_t host, std::size_t count);
    void remove(std::size_t host);
    /// Returns up to `count` of its neighbours at random.
    std::vector<std::size_t> some_neighbours(std::size_t host, std::size_t count);
    [[nodiscard]] std::size_t size() const { return neighbours_.size(); }

  private:
    std::vector<std::size_t> sample(std::vector<std::size_t> hosts, std::size_t count);

    std::mt19937_64 random_;
    std::map<std::size_t, std::set<std::size_t>> neighbours_;
    std::map<std::size_t, std::uint32_t> zones_;
};

}  // namespace shoal::client::push
