#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "client/daemon/torrents/torrent_table.hpp"

namespace shoal::daemon {

/// Lets torrents join the swarm two hundred at a time, or fifty large ones: those of high priority first, and
/// of one priority first come, first served. Thousands that announce, dial and download at once would share
/// every connection and every second, and none of them would end soon.
///
/// A torrent is under way from when it joins until it is complete, stops, or has got nothing for a while: one
/// that nobody has holds up nobody. It stays in the swarm then, with its connections. One that is connected
/// with a seed only waits for its turn there: would it make room too, the slower all of them are the more
/// would share what there is, until nothing moved.
class JoinQueue {
  public:
    static constexpr std::size_t kUnderWay = 200;
    /// So much that is still to come fills a link for as long as the next one takes to begin. Beyond it only
    /// so many are under way.
    static constexpr std::uint64_t kBytes = 64 << 20;
    static constexpr std::size_t kFewest = 50;
    /// Places beside those, for high priority alone: two hundred large ones may take hours.
    static constexpr std::size_t kUrgent = 20;
    static constexpr std::int64_t kPatience = 10;  ///< ticks without progress
    static constexpr std::int64_t kPatienceWithASeed = 120;

    explicit JoinQueue(TorrentTable& torrents) : torrents_(torrents) {}

    /// No more than so many are under way, where that is fewer than the above.
    void limit(std::size_t most) { most_ = most; }
    /// Has this one to wait?
    [[nodiscard]] bool full(const Torrent& torrent) const;
    [[nodiscard]] bool has_waiting() const;
    /// Torrent::work() says so too, and where it does not any more, its place in the queue counts for
    /// nothing. Again after its priority was changed.
    void wait(const Torrent& torrent);
    void joined(const Torrent& torrent, std::int64_t tick);
    void over(const Torrent& torrent);
    /// The one whose turn it is.
    Torrent* next();
    /// Once a second.
    void tick(std::int64_t now);
    [[nodiscard]] std::int64_t last_tick() const { return last_tick_; }
    [[nodiscard]] std::vector<TorrentNumber> under_way() const;

  private:
    struct UnderWay {
        std::int64_t joined;  ///< the tick
        std::uint64_t bytes;  ///< that were still to come then
    };

    /// @param line  in waiting_
    [[nodiscard]] bool has_room(std::size_t line) const;

    TorrentTable& torrents_;
    std::size_t most_ = SIZE_MAX;
    std::int64_t last_tick_ = 0;
    std::array<std::deque<TorrentNumber>, 3> waiting_;  ///< by priority, the highest first
    std::map<TorrentNumber, UnderWay> under_way_;
    std::uint64_t bytes_ = 0;  ///< of all that are under way
};

}  // namespace shoal::daemon
