#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "common/base/mutex.hpp"
#include "tracker/swarm/host_load.hpp"
#include "tracker/swarm/peer_directory.hpp"
#include "tracker/swarm/peer_pool.hpp"
#include "tracker/swarm/prefetch.hpp"
#include "tracker/swarm/random.hpp"
#include "tracker/swarm/sites.hpp"
#include "tracker/swarm/swarm.hpp"
#include "tracker/swarm/swarm_index.hpp"
#include "tracker/swarm/swarm_table.hpp"

namespace shoal::tracker {

/// What all shards share.
struct ShardContext {
    SwarmOptions options;
    Sites sites;
    std::atomic<std::uint64_t> swarm_count{0};
    std::atomic<std::uint64_t> peer_count{0};  ///< also of those that are gone and not forgotten
    HostLoad host_load;
    PeerBlocks peer_blocks;

    /// About a megabyte: a processor's own cache holds that, and prefetching would only cost time.
    [[nodiscard]] bool fits_in_cache() const { return peer_count.load(std::memory_order_relaxed) < 8192; }
};

/// Who was counted among a swarm's completions.
struct CountedPeer {
    std::uint64_t swarm_number;
    PeerId peer_id;
    IpAddress address;
    bool operator==(const CountedPeer&) const = default;
};

/// A part of the swarm table, and the lock of that part. It answers announces and expires peers. Four helper
/// classes work on its state under the same lock: ShardViews reads it, ShardChanges exports and restores it,
/// ShardMerge applies what operators and other trackers say, and ShardProgress applies progress reports.
class Shard {
  public:
    /// Removals that wait, at most, while the other trackers cannot be told. Of those that it drops the
    /// others keep the peer until its time is over, and may have counted its completion too.
    static constexpr std::size_t kMostUnsharedRemovals = 16'384;

    /// What an announce reads from memory, in its order. Only what one step has read tells where the next one
    /// reads.
    enum class Step : std::uint8_t {
        kIndex,  ///< the entry of its info-hash
        kSwarm,  ///< the swarm, and the announcer's entry in the directory
        kPeers   ///< the announcer's record, and the swarm's lists
    };
    using Reads = std::array<Memory, 3>;

    explicit Shard(ShardContext& context) : context_(context), options_(context.options) {}
    Shard(const Shard&) = delete;
    Shard& operator=(const Shard&) = delete;

    mutable Mutex mutex;

    std::optional<Failure> announce(const AnnounceRequest& request, const PeerContact& contact,
                                    UnixSeconds now, Random random, AnnounceAnswer& answer)
        SHOAL_REQUIRES(mutex);
    /// What that step of that peer's announce will most likely read.
    [[nodiscard]] Reads reads(Step step, const InfoHash& info_hash, const PeerContact& contact) const
        SHOAL_REQUIRES(mutex);
    void sweep(UnixSeconds now) SHOAL_REQUIRES(mutex);
    [[nodiscard]] std::uint32_t places() const SHOAL_REQUIRES(mutex) { return pool_.end(); }

    /// Peers, at most, that the next call of either takes.
    [[nodiscard]] std::size_t changed_peers() const SHOAL_REQUIRES(mutex) { return changed_peers_.size(); }
    [[nodiscard]] std::size_t unshared_peers() const SHOAL_REQUIRES(mutex) { return unshared_peers_.size(); }

  private:
    friend class ShardChanges;
    friend class ShardMerge;
    friend class ShardProgress;
    friend class ShardViews;

    /// Finds the swarm, and asks for all that its announce reads, so that the waits for memory overlap.
    [[nodiscard]] const SwarmIndex::Entry* find_and_prefetch(const InfoHash& info_hash,
                                                             const PeerContact& contact) const;
    [[nodiscard]] Reads swarm_reads(const SwarmIndex::Entry& entry, const PeerContact& contact) const;
    [[nodiscard]] Reads peer_reads(const SwarmIndex::Entry& entry, const PeerContact& contact) const;
    [[nodiscard]] std::optional<Failure> check_caps(std::uint32_t swarm, const PeerContact& contact) const;
    [[nodiscard]] UnixSeconds interval_for(const AnnounceRequest& request, const PeerContact& contact,
                                           const Swarm* swarm, UnixSeconds now) const;
    /// About how many have a peer at that address.
    [[nodiscard]] UnixSeconds swarms_of(const PeerContact& contact) const;
    /// Of a seed, whoever joins.
    [[nodiscard]] UnixSeconds shortest_interval(const PeerContact& contact) const;
    /// Of a seed whose swarms are quiet.
    [[nodiscard]] UnixSeconds longest_interval(const PeerContact& contact) const;
    std::uint32_t add_swarm(const InfoHash& info_hash, UnixSeconds now);
    void remove_swarm(std::uint32_t index);
    std::uint32_t add_peer(std::uint32_t swarm, const PeerContact& contact, std::uint32_t key,
                           UnixSeconds now);
    void update(std::uint32_t place, const AnnounceRequest& request, const PeerContact& contact,
                UnixSeconds now, UnixSeconds interval);
    /// Whether the peer, which had something left, has nothing left now, and no tracker of those that share
    /// has counted it: the one that was told so was killed before it could pass that on. Only a client that
    /// begins (`started`) may have got the rest elsewhere. Call it before the peer's `left` changes.
    [[nodiscard]] bool completed_unheard(const Peer& peer, const AnnounceRequest& request) const;
    void count_completion(std::uint32_t place);
    /// What the peer says is left tells the torrent's size when it joins, and when it then says more: it has
    /// got the metadata of its magnet link. Call it before the peer's `left` changes.
    void estimate_size(Peer& peer, const AnnounceRequest& request);
    /// Takes out any other entry of the same peer, and takes the endpoints over.
    void rename(std::uint32_t place, const PeerContact& contact, std::uint32_t key, UnixSeconds now);
    /// Without the ports that are another live peer's: the two are behind one NAT, and only one of them can
    /// be dialled there.
    [[nodiscard]] PeerContact without_taken_ports(std::uint32_t swarm, PeerContact contact,
                                                  UnixSeconds now) const;
    /// A new peer was started where these listened: mostly it is the same client after a restart. One that
    /// was replaced is remembered for as long as a lost one: if it announces again, both live behind one NAT.
    void replace_holders(const PeerName& name, UnixSeconds now);
    void count_address(const Peer& peer, int change);
    [[nodiscard]] bool stalled(const Peer& peer, UnixSeconds now) const {
        return peer.state == PeerState::kLeecher &&
               std::max(peer.last_seen - peer.stuck_for, restored_at_) + 2 * options_.interval < now;
    }
    /// Whether the peer's `left` and rate come from a recent progress report.
    [[nodiscard]] bool reports(std::uint32_t place) const {
        return !reported_until_.empty() && reported_until_.contains(place);
    }
    /// The part of update() that measures a peer's progress.
    void update_progress(Peer& peer, const AnnounceRequest& request, UnixSeconds gap);
    /// Into the list of its state and site; out of the one it is in.
    void move(std::uint32_t place, PeerState state, std::uint16_t site);
    void remove(std::uint32_t place);
    void mark_peer_changed(std::uint32_t place);
    /// Tells the store alone.
    void store_peer(std::uint32_t place);
    void mark_swarm_changed(std::uint32_t index);
    // Tell the other trackers, where there are any.
    void share_peer(std::uint32_t place);
    /// Only that it is still there, and how far.
    void share_refresh(std::uint32_t place);
    void share_swarm(std::uint32_t index);
    void share_removal(const Peer& peer);

    ShardContext& context_;
    const SwarmOptions& options_;
    /// Seconds: what an announce tells of a known peer is shared once in each such time.
    /// That is the shortest interval that clients are told, and two of these are less than any peer's
    /// lifetime: one that goes on announcing never expires elsewhere.
    UnixSeconds share_period_ = std::max<UnixSeconds>(options_.interval / 2, 1);
    PeerPool pool_{context_.peer_blocks};
    PeerDirectory directory_{pool_};
    SwarmIndex by_hash_;
    std::vector<std::unique_ptr<Swarm>> swarms_;
    std::vector<std::uint32_t> free_swarms_;
    std::uint64_t next_swarm_number_ = 0;
    std::vector<std::uint32_t> changed_peers_;
    std::vector<std::uint32_t> changed_swarms_;
    std::vector<std::uint64_t> removed_swarms_;
    // What other trackers do not know yet; filled only where there are others.
    std::vector<std::uint32_t> unshared_peers_;
    std::vector<std::uint32_t> unshared_swarms_;
    std::deque<RemovedPeer> unshared_removals_;  ///< the latest ones
    /// Peers that this tracker counted and that are gone since: another one may still say that it counted
    /// them too. The latest ones.
    std::deque<CountedPeer> counted_and_gone_;
    /// By slot: until when the last progress report of a leecher is recent.
    std::unordered_map<std::uint32_t, UnixSeconds> reported_until_;
    UnixSeconds restored_at_ = 0;  ///< nobody counts as stalled for the time before it
    bool merging_ = false;         ///< what changes now comes from another tracker
    std::unordered_map<std::uint64_t, std::uint32_t> addresses_;  ///< peers of each, while there is a cap
    std::unordered_map<std::uint64_t, std::uint32_t> by_number_;  ///< only while restoring
};

}  // namespace shoal::tracker
