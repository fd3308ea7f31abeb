#include "tracker/shared/follower.hpp"

#include <hiredis/hiredis.h>

#include <chrono>
#include <optional>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/base/log.hpp"
#include "common/base/mutex.hpp"
#include "common/text/text.hpp"
#include "tracker/shared/record_bytes.hpp"
#include "tracker/shared/redis_connection.hpp"
#include "tracker/shared/redis_keys.hpp"
#include "tracker/shared/redis_master.hpp"
#include "tracker/shared/redis_store.hpp"

namespace shoal::tracker {
namespace {

// How long Redis holds back its reply while nothing happens: also how long stop() may wait.
constexpr std::string_view kWait = "250";  // milliseconds
constexpr std::string_view kEntries = "64";
constexpr auto kRetry = std::chrono::milliseconds(500);
constexpr std::string_view kBeginning = "0-0";

/// One batch of the stream.
struct Entry {
    std::string_view id;
    std::optional<std::uint64_t> tracker;
    std::optional<std::uint64_t> number;
    std::string_view batch;     ///< of swarms and peers
    std::string_view channels;  ///< or of channels
};

Entry entry_of(const redisReply& reply) {
    Entry entry;
    const auto parts = list_of(reply);
    if (parts.size() != 2) throw RedisFailure(RedisFailure::Kind::kAway, "its stream's entry has no fields");
    entry.id = text_of(*parts[0]);
    const auto fields = list_of(*parts[1]);
    for (std::size_t i = 0; i + 1 < fields.size(); i += 2) {
        const std::string_view name = text_of(*fields[i]);
        const std::string_view value = text_of(*fields[i + 1]);
        if (name == "t") entry.tracker = parse_number<std::uint64_t>(value, 16);
        if (name == "n") entry.number = parse_number<std::uint64_t>(value);
        if (name == "b") entry.batch = value;
        if (name == "c") entry.channels = value;
    }
    return entry;
}

}  // namespace

struct Follower::Impl {
    Impl(RedisAddress address_, std::uint64_t tracker_, ChangeSink& sink_, shared::ChannelSink& channels_,
         std::function<UnixSeconds()> now_)
        : address(std::move(address_)),
          tracker(tracker_),
          sink(sink_),
          channels(channels_),
          now(std::move(now_)) {}

    RedisAddress address;
    std::uint64_t tracker;
    ChangeSink& sink;
    shared::ChannelSink& channels;
    std::function<UnixSeconds()> now;

    // Of the thread, once it runs.
    std::unique_ptr<RedisConnection> connection;
    std::string last;  ///< the id up to which all is known; empty: none yet
    std::unordered_map<std::uint64_t, std::uint64_t> numbers;  ///< the last batch of each other tracker

    mutable Mutex mutex;
    Condition wake;
    bool stopping SHOAL_GUARDED_BY(mutex) = false;
    FollowerState state SHOAL_GUARDED_BY(mutex);
    std::thread thread;

    void run();
    void connect();
    void load();
    void follow();
    void take(const Entry& entry);
    void take_channels(const Changes& changes);
    [[nodiscard]] bool still_there();
    void refused(std::uint64_t values);
};

void Follower::Impl::run() {
    Lock lock(mutex);
    while (!stopping) {
        lock.unlock();
        std::string error;
        try {
            if (!connection) connect();
            follow();
        } catch (const RedisFailure& failure) {
            connection.reset();
            error = failure.what();
        }
        lock.lock();
        if (error.empty()) {
            state.healthy = true;
            state.error.clear();
            continue;
        }
        state.healthy = false;
        state.error = std::move(error);
        ++state.failures;
        const auto again = std::chrono::steady_clock::now() + kRetry;
        while (!stopping && wake.wait_until(lock, again)) continue;
    }
}

void Follower::Impl::connect() {
    auto fresh = connect_to_master(address, kRedisTimeout);
    claim_database(*fresh);
    connection = std::move(fresh);
    if (!still_there()) load();
}

/// Whether the stream still has the last entry that was read: then what came behind it is there too.
bool Follower::Impl::still_there() {
    if (last.empty()) return false;
    if (last == kBeginning) return true;
    return !list_of(*connection->command({"XRANGE", shared::kChanges, last, last})).empty();
}

void Follower::Impl::load() {
    // First where the stream ends, then the table: what is written meanwhile is read twice, not missed.
    const RedisReply end = connection->command({"XREVRANGE", shared::kChanges, "+", "-", "COUNT", "1"});
    const auto entries = list_of(*end);
    const std::string begin(entries.empty() ? kBeginning : entry_of(*entries.front()).id);
    std::uint64_t records = 0;
    std::uint64_t bad = load_all(
        *connection, now(),
        [&](const SwarmRecord& record) {
            sink.take(record, std::nullopt);
            ++records;
        },
        [&](const PeerRecord& record) {
            sink.take(record, true);
            ++records;
        });
    bad += shared::load_channels(*connection, channels);
    last = begin;
    numbers.clear();
    refused(bad);
    const Lock lock(mutex);
    ++state.loads;
    state.records += records;
}

void Follower::Impl::follow() {
    const RedisReply reply =
        connection->command({"XREAD", "COUNT", kEntries, "BLOCK", kWait, "STREAMS", shared::kChanges, last});
    for (const redisReply* stream : list_of(*reply)) {
        const auto parts = list_of(*stream);
        if (parts.size() != 2) throw RedisFailure(RedisFailure::Kind::kAway, "its stream has no entries");
        for (const redisReply* element : list_of(*parts[1])) {
            const Entry entry = entry_of(*element);
            last = entry.id;
            if (entry.tracker != tracker) take(entry);
        }
    }
}

void Follower::Impl::take(const Entry& entry) {
    const bool of_channels = !entry.channels.empty();
    auto changes = of_channels ? shared::read_channel_batch(entry.channels) : shared::read_batch(entry.batch);
    if (!entry.tracker || !entry.number) changes.reset();
    if (!changes) {
        refused(1);
        return;
    }
    const auto known = numbers.find(*entry.tracker);
    const bool gap = known != numbers.end() && *entry.number > known->second + 1;
    numbers[*entry.tracker] = *entry.number;
    for (const RemovedPeer& removed : changes->removed_peers) sink.take(removed);
    for (const SwarmRecord& record : changes->swarms) sink.take(record, entry.tracker);
    for (const PeerRecord& record : changes->peers) sink.take(record, false);
    take_channels(*changes);
    {
        const Lock lock(mutex);
        ++state.batches;
        state.records += changes->size();
    }
    // The stream was trimmed before this tracker came to it.
    if (gap) load();
}

void Follower::Impl::take_channels(const Changes& changes) {
    for (const std::string& name : changes.removed_channels) channels.remove_channel(name);
    for (const ChannelRecord& changed : changes.channels)
        refused(shared::load_channel(*connection, changed.name, channels));
    for (const HostRecord& host : changes.hosts) channels.take(host);
    for (const EventRecord& event : changes.events) channels.take(event);
}

void Follower::Impl::refused(std::uint64_t values) {
    if (values == 0) return;
    const Lock lock(mutex);
    if (state.refused == 0)
        log::warning("Redis holds values that are no tracker's records: they are passed over",
                     {{"values", std::to_string(values)}});
    state.refused += values;
}

Follower::Follower(RedisAddress address, std::uint64_t tracker, ChangeSink& sink,
                   shared::ChannelSink& channels, std::function<UnixSeconds()> now)
    : impl_(std::make_unique<Impl>(std::move(address), tracker, sink, channels, std::move(now))) {}

Follower::~Follower() {
    stop();
}

void Follower::load() {
    impl_->connect();
}

void Follower::start() {
    impl_->thread = std::thread([this] { impl_->run(); });
}

void Follower::stop() {
    if (!impl_->thread.joinable()) return;
    {
        const Lock lock(impl_->mutex);
        impl_->stopping = true;
    }
    impl_->wake.notify_one();
    impl_->thread.join();
}

FollowerState Follower::state() const {
    const Lock lock(impl_->mutex);
    return impl_->state;
}

}  // namespace shoal::tracker
