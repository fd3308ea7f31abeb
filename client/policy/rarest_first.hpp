#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::policy {

/// Peers that wait for content, each for one of many small torrents. The same host waits for many of them.
/// It is the turn of
/// 1. a peer that has a part of what it wants, for a part of it serves nobody;
/// 2. a peer that wants what nobody has yet;
/// 3. the host that is served the least at the time: whoever is behind the others would be last everywhere;
/// 4. whoever waits longest.
///
/// Once there is a copy elsewhere, it does not matter how many there are. Where the rarest came first, the
/// last hosts that wanted a torrent came after all that wanted newer ones, and waited for minutes.
///
/// All may ask for everything at the start, when nobody has anything. So the copies count that are there when
/// it is a peer's turn: else an uplink sends all hosts the same torrents, and they have nothing for each
/// other. Costs O(hosts) a peer that is served.
template <typename Host, typename Peer>
class RarestFirst {
  public:
    /// Peers that have it. Where it falls back to 0, only those that are added afterwards gain by that.
    using Copies = std::shared_ptr<const std::uint32_t>;

    void add(const Host& host, Peer peer, Copies copies) {
        const Place place{class_of(*copies), next_++};
        waiting_[host].emplace(place, Entry{std::move(peer), std::move(copies)});
    }
    /// One that was being sent its content, and has to wait for the rest.
    void add_begun(const Host& host, Peer peer) {
        waiting_[host].emplace(Place{Class::kBegun, next_++}, Entry{std::move(peer), nullptr});
    }

    /// A peer of that host got a slot, however that came.
    void began(const Host& host) { ++served_[host]; }
    void ended(const Host& host) {
        const auto found = served_.find(host);
        if (found != served_.end() && --found->second == 0) served_.erase(found);
    }

    /// @param serve  takes a peer whose turn it is; false: it cannot have it now, and keeps its place
    /// @param refusals  after so many the others wait too
    template <typename Serve>
    void serve(Serve serve, std::size_t refusals) {
        std::vector<Place> refused;
        while (refused.size() < refusals) {
            const auto turn = next(refused);
            if (!turn) return;
            Line& line = turn->first->second;
            const auto entry = line.find(turn->second);
            if (!serve(entry->second.peer)) {
                refused.push_back(turn->second);
                continue;
            }
            line.erase(entry);
            if (line.empty()) waiting_.erase(turn->first);
        }
    }

  private:
    enum class Class { kBegun, kNobodyHasIt, kSomebodyHasIt };
    using Place = std::pair<Class, std::uint64_t>;  ///< and when it came
    struct Entry {
        Peer peer;
        Copies copies;  ///< null: it has begun
    };
    using Line = std::map<Place, Entry>;
    using Lines = std::map<Host, Line>;

    static Class class_of(std::uint32_t copies) {
        return copies == 0 ? Class::kNobodyHasIt : Class::kSomebodyHasIt;
    }

    std::optional<std::pair<typename Lines::iterator, Place>> next(const std::vector<Place>& refused) {
        std::optional<std::pair<typename Lines::iterator, Place>> best;
        std::tuple<Class, std::uint32_t, std::uint64_t> least;
        for (auto line = waiting_.begin(); line != waiting_.end(); ++line) {
            const auto first = first_of(line->second, refused);
            if (!first) continue;
            const auto served = served_.find(line->first);
            const std::tuple key{first->first, served == served_.end() ? 0 : served->second, first->second};
            if (best && key >= least) continue;
            least = key;
            best = {line, *first};
        }
        return best;
    }

    /// Puts those back of which somebody has a copy by now.
    static std::optional<Place> first_of(Line& line, const std::vector<Place>& refused) {
        for (auto at = line.begin(); at != line.end();) {
            if (at->first.first == Class::kNobodyHasIt && *at->second.copies != 0) {
                auto entry = line.extract(at);
                entry.key().first = Class::kSomebodyHasIt;
                line.insert(std::move(entry));
                at = line.begin();
            } else if (std::ranges::contains(refused, at->first)) {
                ++at;
            } else {
                return at->first;
            }
        }
        return std::nullopt;
    }

    Lines waiting_;
    std::map<Host, std::uint32_t> served_;  ///< slots that a host's peers have
    std::uint64_t next_ = 0;
};

}  // namespace shoal::policy
