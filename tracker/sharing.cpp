#include "tracker/sharing.hpp"

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "tracker/web/vitals.hpp"

namespace shoal::tracker {
namespace {

// What happens here waits at most this long before it is written.
constexpr auto kPeriod = std::chrono::milliseconds(50);

}  // namespace

Sharing::Sharing(const RedisAddress& address, std::uint64_t tracker, const Tables& tables,
                 const std::function<UnixSeconds()>& now, const FleetClaim& claim)
    : address_(address),
      tables_(tables),
      now_(now),
      store_({address, tracker,
              [this] {
                  tables_.swarms.share_all();
                  tables_.channels.share();
              },
              claim}),
      journal_(*this, store_, now, kPeriod, "Redis"),
      follower_(address, tracker, *this, *this, now, claim) {}

void Sharing::take_changes(Changes& changes) {
    tables_.swarms.unshared().take_changes(changes);
    tables_.channels.for_trackers().take_changes(changes);
}

void Sharing::take(const SwarmRecord& record, std::optional<std::uint64_t> from) {
    const auto registered = tables_.swarms.merge(record, from, now_());
    if (!registered) return;
    *registered ? tables_.access.allow(record.info_hash) : tables_.access.disallow(record.info_hash);
}

void Sharing::take(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases) {
    try {
        if (tables_.channels.merge(record, releases)) tables_.on_channel(record.name);
    } catch (const Error& failure) {
        log::warning("a channel in Redis is damaged", {{"channel", record.name}, {"error", failure.what()}});
    }
}

bool Sharing::take(const ReportRecord& record) try {
    tables_.channels.merge(record);
    return true;
} catch (const Error&) {
    return false;
}

void Sharing::start(bool optional) {
    const std::string name = "Redis at " + address_.to_string();
    try {
        store_.connect();
        follower_.load();
        log::info("swarms are shared",
                  {{"redis", address_.to_string()}, {"records", std::to_string(follower_.state().records)}});
    } catch (const RedisFailure& failure) {
        const bool refused = failure.kind() == RedisFailure::Kind::kRefused;
        if (!optional)
            throw Error(refused ? ExitCode::kUsage : ExitCode::kFailed, name, failure.what(),
                        refused
                            ? "see docs/shared-tracker.md"
                            : "start Redis, correct --shared, or pass --shared-optional to start without it");
        log::warning("Redis is unavailable, starting without it", {{"error", failure.what()}});
    }
    journal_.start();
    follower_.start();
}

void Sharing::stop() {
    follower_.stop();
    const auto not_told = [](const std::string& error) {
        log::warning("the last changes could not be sent to the other trackers", {{"error", error}});
    };
    if (!journal_.stop()) return not_told(journal_.state().error);
    try {
        store_.leave();
    } catch (const StoreFailure& failure) {
        not_told(failure.what());
    }
}

void Sharing::add_to(Vitals& vitals) const {
    const JournalState written = journal_.state();
    const FollowerState read = follower_.state();
    vitals.shared = true;
    vitals.shared_healthy = written.healthy && read.healthy;
    vitals.shared_written = written.records;
    vitals.shared_read = read.records;
    vitals.shared_refused = read.refused;
    vitals.shared_loads = read.loads;
    vitals.shared_lost_trackers = store_.lost_trackers();
    vitals.shared_written_at = written.written_at;
}

}  // namespace shoal::tracker
