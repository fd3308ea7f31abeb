#include "tracker/swarm/swarm_table.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "tracker/swarm/shard.hpp"
#include "tracker/swarm/shard_changes.hpp"
#include "tracker/swarm/shard_merge.hpp"
#include "tracker/swarm/shard_progress.hpp"
#include "tracker/swarm/shard_views.hpp"

namespace shoal::tracker {
namespace {

// Part of the store's layout: a record's number is (place in shard) * kShards + shard.
constexpr std::uint64_t kShards = 64;
// A sweep looks at no more than about this many peers, 2 ms of work.
constexpr std::uint32_t kPeersASweep = 25'000;

}  // namespace

struct SwarmTable::Impl {
    template <std::size_t... I>
    Impl(SwarmOptions&& options, std::function<std::uint64_t()>&& r, std::index_sequence<I...>)
        : context{options, Sites(options.sites), {}, {}, {}, {}},
          random(std::move(r)),
          shards{{((void)I, Shard(context))...}} {}

    Shard& shard(const InfoHash& info_hash) {
        // The last bytes: a truncated v2 hash and a SHA-1 are equally random there.
        return shards[info_hash.bytes.back() % kShards];
    }

    /// What all shards together have. A list that grows by doubling would take half as much again for a
    /// moment, and a herd's batch is large.
    std::size_t count(std::size_t (Shard::*peers)() const) const {
        std::size_t sum = 0;
        for (const Shard& shard : shards) {
            const Lock lock(shard.mutex);
            sum += (shard.*peers)();
        }
        return sum;
    }

    /// Catches up with each second that has passed.
    void refresh_store(UnixSeconds now) {
        const UnixSeconds before = std::exchange(refreshed_at, now);
        if (now <= before || !context.options.record_changes) return;
        const UnixSeconds seconds = std::min(now - before, kRefreshPeriod);
        for (Shard& shard : shards) {
            const Lock lock(shard.mutex);
            for (UnixSeconds ago = 0; ago < seconds; ++ago) ShardChanges(shard).refresh_store(now - ago);
        }
    }

    /// Reserves the first free turn for a progress report, and returns the seconds until then.
    UnixSeconds reserve_report(UnixSeconds now) {
        constexpr UnixSeconds kMinInterval = 2;
        const UnixSeconds max_interval = std::max(kMinInterval, context.options.interval);
        const Lock lock(report_mutex);
        next_report = std::clamp(next_report + 1, (now + kMinInterval) * kReportsPerSecond,
                                 (now + max_interval) * kReportsPerSecond);
        return static_cast<UnixSeconds>(next_report / kReportsPerSecond) - now;
    }

    class Unshared final : public ChangeSource {
      public:
        explicit Unshared(Impl& impl) : impl_(impl) {}
        void take_changes(Changes& changes) override {
            changes.clear();
            changes.peers.reserve(impl_.count(&Shard::unshared_peers));
            for (Shard& shard : impl_.shards) {
                const Lock lock(shard.mutex);
                ShardChanges(shard).take_unshared(changes);
            }
        }

      private:
        Impl& impl_;
    };

    ShardContext context;
    std::function<std::uint64_t()> random;
    std::array<Shard, kShards> shards;
    std::size_t next_to_sweep = 0;
    UnixSeconds refreshed_at = 0;
    Mutex report_mutex;
    std::uint64_t next_report SHOAL_GUARDED_BY(report_mutex) = 0;  ///< in turns since 1970
    Unshared unshared{*this};
};

SwarmTable::SwarmTable(SwarmOptions options, std::function<std::uint64_t()> random)
    : impl_(std::make_unique<Impl>(std::move(options), std::move(random),
                                   std::make_index_sequence<kShards>{})) {}

SwarmTable::~SwarmTable() = default;

std::optional<Failure> SwarmTable::announce(const AnnounceRequest& request, const PeerContact& contact,
                                            UnixSeconds now, AnnounceAnswer& answer) {
    Shard& shard = impl_->shard(request.info_hash);
    const Random random(impl_->random());
    const Lock lock(shard.mutex);
    return shard.announce(request, contact, now, random, answer);
}

std::optional<UnixSeconds> SwarmTable::report(const ProgressReport& report, const PeerContact& contact,
                                              UnixSeconds now) {
    const UnixSeconds interval = impl_->reserve_report(now);
    bool is_peer = false;
    for (const InfoHash& info_hash : report.info_hashes) {
        Shard& shard = impl_->shard(info_hash);
        const Lock lock(shard.mutex);
        if (ShardProgress(shard).take(info_hash, report, contact, now, interval)) is_peer = true;
    }
    return is_peer ? std::optional(interval) : std::nullopt;
}

void SwarmTable::prefetch(std::span<const ExpectedAnnounce> announces) const {
    thread_local std::vector<Shard::Reads> reads;
    for (const Shard::Step step : {Shard::Step::kIndex, Shard::Step::kSwarm, Shard::Step::kPeers}) {
        reads.clear();
        for (const ExpectedAnnounce& announce : announces) {
            const Shard& shard = impl_->shard(announce.info_hash);
            const Lock lock(shard.mutex);
            reads.push_back(shard.reads(step, announce.info_hash, announce.contact));
        }
        // A prefetch holds the processor up until it has found the page. Only adjacent ones overlap that
        // wait.
        for (const Shard::Reads& of_one : reads) {
            for (const Memory memory : of_one) tracker::prefetch(memory);
        }
    }
}

bool SwarmTable::gains_from_prefetch() const {
    return !impl_->context.fits_in_cache();
}

void SwarmTable::register_torrent(const std::vector<InfoHash>& info_hashes, const std::string& name,
                                  std::uint64_t size, UnixSeconds now) {
    SwarmRecord torrent;
    torrent.name = name;
    torrent.size = size;
    if (info_hashes.size() > 1) torrent.hybrid = info_hashes;
    for (const InfoHash& info_hash : info_hashes) {
        torrent.info_hash = info_hash;
        Shard& shard = impl_->shard(info_hash);
        const Lock lock(shard.mutex);
        ShardMerge(shard).register_torrent(torrent, now);
    }
}

std::vector<InfoHash> SwarmTable::unregister_torrent(const InfoHash& info_hash, UnixSeconds now) {
    const auto unregister = [&](const InfoHash& one) {
        Shard& shard = impl_->shard(one);
        const Lock lock(shard.mutex);
        return ShardMerge(shard).unregister_torrent(one, now);
    };
    std::vector<InfoHash> info_hashes = unregister(info_hash);
    for (const InfoHash& other : info_hashes) {
        if (other != info_hash) unregister(other);
    }
    return info_hashes;
}

SwarmCounts SwarmTable::scrape(const InfoHash& info_hash) const {
    const Shard& shard = impl_->shard(info_hash);
    const Lock lock(shard.mutex);
    return ShardViews(shard).scrape(info_hash);
}

SwarmTotals SwarmTable::totals() const {
    SwarmTotals totals;
    for (const Shard& shard : impl_->shards) {
        const Lock lock(shard.mutex);
        ShardViews(shard).add_to(totals);
    }
    return totals;
}

void SwarmTable::look_at_all(const std::function<void(const SwarmGlance&)>& look) const {
    for (const Shard& shard : impl_->shards) {
        const Lock lock(shard.mutex);
        ShardViews(shard).look_at_all(look);
    }
}

std::optional<SwarmView> SwarmTable::swarm(const InfoHash& info_hash, UnixSeconds now,
                                           std::size_t named) const {
    const Shard& shard = impl_->shard(info_hash);
    const Lock lock(shard.mutex);
    return ShardViews(shard).view(info_hash, now, named);
}

PeerPage SwarmTable::peers(const InfoHash& info_hash, UnixSeconds now, const PeerQuery& query) const {
    const Shard& shard = impl_->shard(info_hash);
    const Lock lock(shard.mutex);
    return ShardViews(shard).peers(info_hash, now, query);
}

void SwarmTable::sweep(UnixSeconds now) {
    impl_->refresh_store(now);
    std::uint32_t seen = 0;
    for (std::size_t i = 0; i < kShards && seen < kPeersASweep; ++i) {
        Shard& shard = impl_->shards[impl_->next_to_sweep];
        impl_->next_to_sweep = (impl_->next_to_sweep + 1) % kShards;
        const Lock lock(shard.mutex);
        shard.sweep(now);
        seen += shard.places();
    }
}

void SwarmTable::take_changes(Changes& changes) {
    changes.clear();
    changes.peers.reserve(impl_->count(&Shard::changed_peers));
    for (std::uint64_t i = 0; i < kShards; ++i) {
        Shard& shard = impl_->shards[i];
        const Lock lock(shard.mutex);
        ShardChanges(shard).take_changes(changes, i, kShards);
    }
}

ChangeSource& SwarmTable::unshared() {
    return impl_->unshared;
}

void SwarmTable::share_all() {
    for (Shard& shard : impl_->shards) {
        const Lock lock(shard.mutex);
        ShardChanges(shard).share_all();
    }
}

std::optional<bool> SwarmTable::merge(const SwarmRecord& record, std::optional<std::uint64_t> from,
                                      UnixSeconds now) {
    Shard& shard = impl_->shard(record.info_hash);
    const Lock lock(shard.mutex);
    return ShardMerge(shard).merge(record, from, now);
}

void SwarmTable::merge(const PeerRecord& record, UnixSeconds now, bool kept) {
    Shard& shard = impl_->shard(record.info_hash);
    const Lock lock(shard.mutex);
    ShardMerge(shard).merge(record, now, kept);
}

void SwarmTable::merge(const RemovedPeer& removed) {
    Shard& shard = impl_->shard(removed.info_hash);
    const Lock lock(shard.mutex);
    ShardMerge(shard).merge(removed);
}

void SwarmTable::restore(const SwarmRecord& record) {
    Shard& shard = impl_->shards[record.number % kShards];
    const Lock lock(shard.mutex);
    ShardChanges(shard).restore(record, record.number / kShards);
}

void SwarmTable::restore(const PeerRecord& record, UnixSeconds now) {
    Shard& shard = impl_->shards[record.number % kShards];
    const Lock lock(shard.mutex);
    ShardChanges(shard).restore(record, record.swarm / kShards,
                                static_cast<std::uint32_t>(record.number / kShards), now);
}

void SwarmTable::finish_restore() {
    for (Shard& shard : impl_->shards) {
        const Lock lock(shard.mutex);
        ShardChanges(shard).finish_restore();
    }
}

}  // namespace shoal::tracker
