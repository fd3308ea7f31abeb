#include "tracker/shared/follower.hpp"

#include <hiredis/hiredis.h>

#include <chrono>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/log.hpp"
#include "common/text/text.hpp"
#include "tracker/shared/channel_bytes.hpp"
#include "tracker/shared/record_bytes.hpp"
#include "tracker/shared/redis_connection.hpp"
#include "tracker/shared/redis_keys.hpp"
#include "tracker/shared/redis_master.hpp"
#include "tracker/shared/redis_store.hpp"

namespace shoal::tracker {
/// One batch of the stream.
struct StreamEntry {
    std::string_view id;
    std::optional<std::uint64_t> tracker;
    std::optional<std::uint64_t> number;
    std::string_view batch;     ///< of swarms and peers
    std::string_view channels;  ///< or of channels
};

namespace {

// How long Redis holds back its reply while nothing happens: also how long stop() may wait.
constexpr std::string_view kWait = "250";  // milliseconds
constexpr std::string_view kEntries = "64";
constexpr auto kRetry = std::chrono::milliseconds(500);
constexpr std::string_view kBeginning = "0-0";

StreamEntry entry_of(const redisReply& reply) {
    StreamEntry entry;
    const auto parts = list_of(reply);
    if (parts.size() != 2)
        throw RedisFailure(RedisFailure::Kind::kAway, "an entry of the change stream has no fields");
    entry.id = text_of(*parts[0]);
    for (const auto& [name, value] : pairs_of(*parts[1])) {
        if (name == "t") entry.tracker = parse_number<std::uint64_t>(value, 16);
        if (name == "n") entry.number = parse_number<std::uint64_t>(value);
        if (name == "b") entry.batch = value;
        if (name == "c") entry.channels = value;
    }
    return entry;
}

}  // namespace

Follower::Follower(RedisAddress address, std::uint64_t tracker, ChangeSink& sink,
                   shared::ChannelSink& channels, std::function<UnixSeconds()> now, FleetClaim claim)
    : address_(std::move(address)),
      tracker_(tracker),
      sink_(sink),
      channels_(channels),
      now_(std::move(now)),
      claim_(std::move(claim)) {}

void Follower::run() {
    Lock lock(mutex_);
    while (!stopping_) {
        lock.unlock();
        bool failed = false;
        try {
            if (!connection_) load();
            follow();
        } catch (const RedisFailure&) {
            connection_.reset();
            failed = true;
        }
        lock.lock();
        state_.healthy = !failed;
        if (!failed) continue;
        const auto again = std::chrono::steady_clock::now() + kRetry;
        while (!stopping_ && wake_.wait_until(lock, again)) continue;
    }
}

void Follower::load() {
    auto fresh = connect_to_master(address_, kRedisTimeout);
    claim_database(*fresh);
    claim_for_fleet(*fresh, claim_);
    connection_ = std::move(fresh);
    if (!still_there()) load_everything();
}

/// Whether the stream still has the last entry that was read: then what came behind it is there too.
bool Follower::still_there() {
    if (last_.empty()) return false;
    if (last_ == kBeginning) return true;
    return !list_of(*connection_->command({"XRANGE", shared::kChanges, last_, last_})).empty();
}

void Follower::load_everything() {
    // First where the stream ends, then the table: what is written meanwhile is read twice, not missed.
    const RedisReply end = connection_->command({"XREVRANGE", shared::kChanges, "+", "-", "COUNT", "1"});
    const auto entries = list_of(*end);
    const std::string begin(entries.empty() ? kBeginning : entry_of(*entries.front()).id);
    std::uint64_t records = 0;
    std::uint64_t bad = load_all(
        *connection_, now_(),
        [&](const SwarmRecord& record) {
            sink_.take(record, std::nullopt);
            ++records;
        },
        [&](const PeerRecord& record) {
            sink_.take(record, true);
            ++records;
        });
    bad += shared::load_channels(*connection_, channels_);
    last_ = begin;
    numbers_.clear();
    refused(bad);
    const Lock lock(mutex_);
    ++state_.loads;
    state_.records += records;
}

void Follower::follow() {
    const RedisReply reply = connection_->command(
        {"XREAD", "COUNT", kEntries, "BLOCK", kWait, "STREAMS", shared::kChanges, last_});
    for (const redisReply* stream : list_of(*reply)) {
        claim_for_fleet(*connection_, claim_);  // the writer may have joined a fleet
        const auto parts = list_of(*stream);
        if (parts.size() != 2)
            throw RedisFailure(RedisFailure::Kind::kAway, "the change stream has no entries");
        for (const redisReply* element : list_of(*parts[1])) {
            const StreamEntry entry = entry_of(*element);
            last_ = entry.id;
            if (entry.tracker != tracker_) take(entry);
        }
    }
}

void Follower::take(const StreamEntry& entry) {
    const bool of_channels = !entry.channels.empty();
    auto changes = of_channels ? shared::read_channel_batch(entry.channels) : shared::read_batch(entry.batch);
    if (!entry.tracker || !entry.number) changes.reset();
    if (!changes) {
        refused(1);
        return;
    }
    const auto known = numbers_.find(*entry.tracker);
    const bool gap = known != numbers_.end() && *entry.number > known->second + 1;
    numbers_[*entry.tracker] = *entry.number;
    for (const RemovedPeer& removed : changes->removed_peers) sink_.take(removed);
    for (const SwarmRecord& record : changes->swarms) sink_.take(record, entry.tracker);
    for (const PeerRecord& record : changes->peers) sink_.take(record, false);
    take_channels(*changes);
    {
        const Lock lock(mutex_);
        state_.records += changes->size();
    }
    // The stream was trimmed before this tracker came to it.
    if (gap) load_everything();
}

void Follower::take_channels(const Changes& changes) {
    for (const std::string& name : changes.removed_channels) channels_.remove_channel(name);
    for (const ChannelRecord& changed : changes.channels)
        refused(shared::load_channel(*connection_, changed.name, channels_));
    for (const ReportRecord& report : changes.reports)
        if (!channels_.take(report)) refused(1);
    for (const EventRecord& event : changes.events) channels_.take(event);
}

void Follower::refused(std::uint64_t values) {
    if (values == 0) return;
    const Lock lock(mutex_);
    if (state_.refused == 0)
        log::warning("skipping invalid records in Redis", {{"values", std::to_string(values)}});
    state_.refused += values;
}

Follower::~Follower() {
    stop();
}

void Follower::start() {
    thread_ = std::thread([this] { run(); });
}

void Follower::stop() {
    if (!thread_.joinable()) return;
    {
        const Lock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

FollowerState Follower::state() const {
    const Lock lock(mutex_);
    return state_;
}

}  // namespace shoal::tracker
