#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "tracker/swarm/peer.hpp"
#include "tracker/swarm/peer_list.hpp"
#include "tracker/swarm/size_estimate.hpp"

namespace shoal::tracker {

/// By PeerState.
using PeerLists = std::array<PeerList, kListedStates>;

/// A swarm's lists by site; 0: of no site. Those of no site lie in the swarm itself, which saves an announce
/// one wait for memory.
class SiteLists {
  public:
    [[nodiscard]] std::size_t size() const { return 1 + of_sites_.size(); }
    [[nodiscard]] const PeerLists& operator[](std::size_t site) const {
        return site == 0 ? of_no_site_ : of_sites_[site - 1];
    }
    /// Makes them where they are not there yet.
    [[nodiscard]] PeerLists& of(std::size_t site) {
        if (of_sites_.size() < site) of_sites_.resize(site);
        return site == 0 ? of_no_site_ : of_sites_[site - 1];
    }

  private:
    std::vector<PeerLists> of_sites_;
    PeerLists of_no_site_;
};

constexpr std::size_t index_of(PeerState state) {
    return static_cast<std::size_t>(state);
}

/// All that a shard knows of one torrent's swarm. A record: the shard keeps its counts and lists in step.
struct Swarm {
    static constexpr UnixSeconds kNever = std::numeric_limits<UnixSeconds>::max();

    // What each announce reads comes first, in adjacent cache lines.
    InfoHash info_hash;
    std::uint32_t completed = 0;  ///< of all trackers
    UnixSeconds last_active = 0;
    UnixSeconds last_join = 0;
    /// No live peer expires earlier. Until then an answer need not look at each peer's own time.
    UnixSeconds first_expiry = kNever;
    std::array<std::uint32_t, kListedStates> totals{};
    SiteLists sites;

    std::uint64_t number = 0;
    std::uint32_t completed_here = 0;  ///< of these, what this tracker counted
    bool counted_here = false;         ///< this tracker ever counted one: also a count of 0 is to be told
    std::vector<TrackerCount> counted_elsewhere;
    UnixSeconds created = 0;
    std::uint32_t stalled = 0;  ///< leechers, as of the last sweep
    bool changed = false;
    bool unshared = false;  ///< waits in the shard's list of what other trackers do not know yet
    bool registered = false;
    UnixSeconds registered_at = 0;
    // From the registration, or else from the progress reports of its peers.
    std::string name;
    std::uint64_t size = 0;        ///< 0: there is neither
    std::vector<InfoHash> hybrid;  ///< as in SwarmRecord
    SizeEstimate estimate;         ///< while there is no `size`

    /// From its beginning to the end of the lists of live peers.
    [[nodiscard]] Memory memory_of_an_announce() const {
        return {memory_of(*this).data(), memory_of(sites[0][index_of(PeerState::kLost)]).data()};
    }
    void note_expiry(UnixSeconds expires) { first_expiry = std::min(first_expiry, expires); }
    void add_up_completed() {
        completed = completed_here;
        for (const TrackerCount& other : counted_elsewhere) completed += other.completed;
    }
    [[nodiscard]] std::uint32_t count(PeerState state) const { return totals[index_of(state)]; }
    [[nodiscard]] std::uint32_t live() const {
        return count(PeerState::kLeecher) + count(PeerState::kPartialSeed) + count(PeerState::kSeed);
    }
    /// Bytes; 0: not known.
    [[nodiscard]] std::uint64_t torrent_size() const {
        return registered || size != 0 ? size : estimate.bytes();
    }
    [[nodiscard]] bool empty() const {
        return live() + count(PeerState::kLost) + count(PeerState::kReplaced) == 0;
    }
    [[nodiscard]] SwarmCounts counts() const {
        const std::uint32_t leechers = count(PeerState::kLeecher);
        return {count(PeerState::kSeed), leechers + count(PeerState::kPartialSeed), leechers, completed};
    }
    [[nodiscard]] PeerList& list(std::uint16_t site, PeerState state) {
        return sites.of(site)[index_of(state)];
    }
};

}  // namespace shoal::tracker
