#include "tracker/shared/redis_store.hpp"

#include <fmt/format.h>
#include <hiredis/hiredis.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/text/text.hpp"
#include "tracker/model/release_name.hpp"
#include "tracker/shared/channel_bytes.hpp"
#include "tracker/shared/redis_channels.hpp"
#include "tracker/shared/redis_keys.hpp"
#include "tracker/shared/redis_master.hpp"

namespace shoal::tracker {

namespace {

constexpr std::string_view kFormat = "1";
// Records in one entry of the stream, and in one go of the pipeline.
constexpr std::size_t kMostInPart = 512;
// Entries that the stream keeps: at 5000 changes a second, more than a minute.
constexpr std::string_view kStreamLength = "1000";
// The longest that a silent peer may live, with some time to spare.
constexpr std::string_view kPeersLive = "7200";
constexpr std::string_view kCountsLive = "2592000";  // 30 days, as SwarmOptions::keep_empty_swarm
// A tracker that misses the end of a release unregisters it by itself.
constexpr std::string_view kRetiredReleaseLives = "60";
// A swarm's counts are told anew how long to live once in so many seconds, not with each of its peers.
constexpr UnixSeconds kProlongPeriod = 60;
// A tracker says this often that it lives, and is lost where it has not said so three times.
constexpr UnixSeconds kLookPeriod = 5;
constexpr UnixSeconds kLostAfter = 15;
constexpr UnixSeconds kLostIsTold = 30 * 24 * 3600;  // as long as a count of completions lives
constexpr std::string_view kCountPrefix = "c:";
constexpr std::string_view kAliveAt = "alive_at";

RedisFailure refusal(const std::string& why) {
    return {RedisFailure::Kind::kRefused, why};
}

std::string hex(std::uint64_t number) {
    return fmt::format("{:016x}", number);
}

/// EXPIRE with GT came with Redis 7, which Debian 12 has.
void check_version(RedisConnection& connection) {
    constexpr unsigned kLeast = 7;
    const std::string version = redis_version(connection);
    const auto major = parse_number<unsigned>(std::string_view(version).substr(0, version.find('.')));
    if (!major || *major < kLeast)
        throw refusal(fmt::format("the server has version '{}', but 7.0 or later is required", version));
}

/// Nothing where its fields are no swarm.
std::optional<SwarmRecord> swarm_of(const InfoHash& info_hash, const redisReply& reply) {
    std::optional<SwarmRecord> record;
    std::vector<TrackerCount> counts;
    for (const auto& [field, value] : pairs_of(reply)) {
        if (field == "info") {
            record = shared::read_swarm(info_hash, value);
        } else if (field.starts_with(kCountPrefix)) {
            const auto tracker = parse_number<std::uint64_t>(field.substr(kCountPrefix.size()), 16);
            const auto completed = parse_number<std::uint32_t>(value);
            if (tracker && completed) counts.push_back({*tracker, *completed});
        }
    }
    if (!record) return std::nullopt;
    for (const TrackerCount& count : counts) record->completed += count.completed;
    record->counts = std::move(counts);
    return record;
}

/// Whether a peer may still be there: its record is as old as kRefreshPeriod, and where all trackers were
/// silent for long nobody refreshed it.
/// @param alive_at  when a tracker last wrote
bool may_live(const PeerRecord& record, UnixSeconds alive_at, UnixSeconds now) {
    if (std::uint64_t{record.last_seen} + record.lifetime > now) return true;
    return std::uint64_t{alive_at} + std::max(record.lifetime, kLostAfter) > now &&
           std::uint64_t{record.last_seen} + record.lifetime + kRefreshPeriod > now;
}

/// Calls `each` with the info-hash of every key of that prefix, in parts, none twice.
void scan(RedisConnection& connection, std::string_view prefix,
          const std::function<void(const std::vector<InfoHash>&)>& each) {
    std::unordered_set<InfoHash> seen;
    scan_keys(connection, prefix, [&](const std::vector<std::string_view>& names) {
        std::vector<InfoHash> found;
        for (const std::string_view name : names) {
            const auto info_hash = InfoHash::from_hex(name);
            if (info_hash && seen.insert(*info_hash).second) found.push_back(*info_hash);
        }
        each(found);
    });
}

}  // namespace

void claim_database(RedisConnection& connection) {
    check_version(connection);
    if (integer_of(*connection.command({"HSETNX", shared::kMeta, "format", kFormat})) == 0) {
        const RedisReply format = connection.command({"HGET", shared::kMeta, "format"});
        if (format->type != REDIS_REPLY_STRING || text_of(*format) != kFormat)
            throw refusal("the database was written by an incompatible version of shoal-tracker");
        return;
    }
    // It is the only key now, unless there were others, or another tracker was as fast.
    if (integer_of(*connection.command({"DBSIZE"})) != 1) {
        const RedisReply ours = connection.command({"SCAN", "0", "MATCH", "shoal:*", "COUNT", "100000"});
        const auto parts = list_of(*ours);
        if (parts.size() != 2 || list_of(*parts[1]).size() < 2) {
            connection.command({"DEL", shared::kMeta});
            throw refusal("the database contains other data: select an empty one, as in redis://HOST/1");
        }
    }
    std::random_device random;
    connection.command({"HSET", shared::kMeta, "epoch", hex(std::uint64_t{random()} << 32 | random())});
}

void claim_for_fleet(RedisConnection& connection, const FleetClaim& claim) {
    const RedisReply reply = connection.command({"HGET", shared::kMeta, "fleet"});
    const std::string stored(reply->type == REDIS_REPLY_STRING ? text_of(*reply) : "");
    std::string mark;
    try {
        mark = claim(stored);
    } catch (const Error& failure) {
        throw refusal(failure.what());
    }
    if (mark != stored) connection.command({"HSET", shared::kMeta, "fleet", mark});
}

std::uint64_t load_all(RedisConnection& connection, UnixSeconds now,
                       const std::function<void(const SwarmRecord&)>& swarm,
                       const std::function<void(const PeerRecord&)>& peer) {
    std::uint64_t bad = 0;
    const RedisReply alive = connection.command({"HGET", shared::kMeta, kAliveAt});
    const UnixSeconds alive_at =
        alive->type == REDIS_REPLY_STRING ? parse_number<UnixSeconds>(text_of(*alive)).value_or(0) : 0;
    std::unordered_map<InfoHash, std::uint64_t> numbers;
    scan(connection, shared::kSwarm, [&](const std::vector<InfoHash>& found) {
        for (const InfoHash& info_hash : found)
            connection.append({"HGETALL", shared::key_of(shared::kSwarm, info_hash)});
        for (const InfoHash& info_hash : found) {
            const RedisReply reply = connection.read();
            auto record = swarm_of(info_hash, *reply);
            if (!record) {
                ++bad;
                continue;
            }
            record->number = numbers.emplace(info_hash, numbers.size()).first->second;
            swarm(*record);
        }
    });
    scan(connection, shared::kPeers, [&](const std::vector<InfoHash>& found) {
        // One at a time: a large swarm's peers are many megabytes.
        for (const InfoHash& info_hash : found) {
            const auto number = numbers.find(info_hash);
            if (number == numbers.end()) continue;
            const std::string key = shared::key_of(shared::kPeers, info_hash);
            const RedisReply reply = connection.command({"HGETALL", key});
            RedisConnection::Arguments gone{"HDEL", key};
            for (const auto& [field, value] : pairs_of(*reply)) {
                auto record = shared::read_peer(info_hash, field, value);
                if (!record) ++bad;
                if (!record || !may_live(*record, alive_at, now)) {
                    gone.push_back(field);
                    continue;
                }
                record->swarm = number->second;
                peer(*record);
            }
            if (gone.size() > 2) connection.command(gone);
        }
    });
    return bad;
}

RedisStore::RedisStore(Options options) : options_(std::move(options)) {}

void RedisStore::connect() {
    connection_.reset();
    unread_ = 0;
    may_ask_info_ = true;
    prolonged_.clear();
    auto connection = connect_to_master(options_.address, kRedisTimeout);
    claim_database(*connection);
    claim_for_fleet(*connection, options_.claim);
    connection_ = std::move(connection);
    // What was written last may be lost: a master's replica takes over without it.
    if (!epoch_.empty()) options_.on_return();
    check_epoch();
}

/// Whether the database was emptied since, by a restart or by somebody.
void RedisStore::check_epoch() {
    RedisReply epoch = connection_->command({"HGET", shared::kMeta, "epoch"});
    if (epoch->type != REDIS_REPLY_STRING) {
        claim_database(*connection_);
        epoch = connection_->command({"HGET", shared::kMeta, "epoch"});
    }
    if (epoch->type != REDIS_REPLY_STRING)
        throw RedisFailure(RedisFailure::Kind::kAway, "another tracker is initializing the database");
    if (text_of(*epoch) == epoch_) return;
    epoch_ = text_of(*epoch);
    looked_at_ = 0;
    prolonged_.clear();
    options_.on_return();
}

void RedisStore::load(UnixSeconds now, UnixSeconds, const std::function<void(const SwarmRecord&)>& swarm,
                      const std::function<void(const PeerRecord&)>& peer) {
    try {
        if (!connection_) connect();
        load_all(*connection_, now, swarm, peer);
    } catch (const RedisFailure& failure) {
        connection_.reset();
        throw Error(ExitCode::kFailed, "Redis at " + options_.address.to_string(), failure.what());
    }
}

void RedisStore::look_at_trackers(UnixSeconds now) {
    if (now >= looked_at_ && now - looked_at_ < kLookPeriod) return;
    connection_->command({"HSET", shared::kTrackers, hex(options_.tracker), std::to_string(now)});
    connection_->command({"HSET", shared::kMeta, kAliveAt, std::to_string(now)});
    const RedisReply reply = connection_->command({"HGETALL", shared::kTrackers});
    std::uint32_t lost = 0;
    RedisConnection::Arguments forgotten{"HDEL", shared::kTrackers};
    for (const auto& [tracker, value] : pairs_of(*reply)) {
        const auto wrote_at = parse_number<UnixSeconds>(value);
        if (!wrote_at || std::uint64_t{*wrote_at} + kLostIsTold <= now) {
            forgotten.push_back(tracker);
        } else if (std::uint64_t{*wrote_at} + kLostAfter <= now) {
            ++lost;
        }
    }
    if (forgotten.size() > 2) connection_->command(forgotten);
    lost_trackers_ = lost;
    looked_at_ = now;
    look_for_evictions(now);
}

void RedisStore::look_for_evictions(UnixSeconds now) {
    if (!may_ask_info_) return;
    const auto info = redis_info(*connection_);
    if (!info) {
        may_ask_info_ = false;
        log::warning(
            "Redis does not allow INFO, so evictions cannot be detected: allow it, or make sure that "
            "maxmemory-policy is noeviction");
    } else if (evictions_.needs_rewrite(*info, now)) {
        prolonged_.clear();
        options_.on_return();
    }
}

void RedisStore::leave() {
    try {
        if (!connection_) connect();
        connection_->command({"HDEL", shared::kTrackers, hex(options_.tracker)});
    } catch (const RedisFailure& failure) {
        connection_.reset();
        throw StoreFailure(failure.what());
    }
}

void RedisStore::apply(const Changes& changes, UnixSeconds now) {
    try {
        if (!connection_) {
            connect();
        } else if (changes.empty() || now != checked_at_) {
            check_epoch();  // once a second: it is a reply to wait for
        }
        claim_for_fleet(*connection_, options_.claim);
        checked_at_ = now;
        if (now < prolonged_at_ || now - prolonged_at_ >= kProlongPeriod) {
            prolonged_.clear();
            prolonged_at_ = now;
        }
        look_at_trackers(now);
        write(changes);
    } catch (const RedisFailure& failure) {
        connection_.reset();
        throw StoreFailure(failure.what());
    }
}

void RedisStore::write(const Changes& changes) {
    const auto take = [](auto& list, std::size_t most) {
        const auto taken = list.first(std::min(list.size(), most));
        list = list.subspan(taken.size());
        return taken;
    };
    shared::Batch rest{changes.removed_peers, changes.swarms, changes.peers};
    // A removal must not travel behind the record that takes the peer in again.
    while (!rest.removed_peers.empty()) write_part({take(rest.removed_peers, kMostInPart), {}, {}});
    while (!rest.swarms.empty() || !rest.peers.empty()) {
        const auto swarms = take(rest.swarms, kMostInPart);
        write_part({{}, swarms, take(rest.peers, kMostInPart - swarms.size())});
    }
    write_channel_parts(changes);
}

void RedisStore::write_channel_parts(const Changes& changes) {
    Changes part;
    const auto flush = [&] {
        if (part.empty()) return;
        send({"MULTI"});
        shared::write_channels(part,
                               [this](const RedisConnection::Arguments& arguments) { send(arguments); });
        tell("c", shared::channel_batch_bytes(part));
        commit();
        part.clear();
    };
    part.removed_channels = changes.removed_channels;
    flush();
    part.channels = changes.channels;
    part.removed_releases = changes.removed_releases;
    part.releases = changes.releases;
    part.removed_reports = changes.removed_reports;
    part.events = changes.events;
    for (const ReportRecord& report : changes.reports) {
        part.reports.push_back(report);
        if (part.reports.size() >= kMostInPart) flush();
    }
    flush();
}

void RedisStore::send(const RedisConnection::Arguments& arguments) {
    connection_->append(arguments);
    ++unread_;
}

void RedisStore::commit() {
    send({"EXEC"});
    drain();
}

void RedisStore::tell(std::string_view field, const std::string& batch) {
    send({"XADD", shared::kChanges, "MAXLEN", "~", kStreamLength, "*", "t", hex(options_.tracker), "n",
          std::to_string(++batches_), field, batch});
}

void RedisStore::write_part(const shared::Batch& part) {
    const bool kept = !part.removed_peers.empty() || !part.swarms.empty() ||
                      std::any_of(part.peers.begin(), part.peers.end(),
                                  [](const PeerRecord& peer) { return !peer.refresh; });
    if (!kept) {
        tell("b", shared::batch_bytes(part));
        return drain();
    }
    // A peer that is said to be counted and its swarm's count belong together.
    send({"MULTI"});
    keep(part);
    tell("b", shared::batch_bytes(part));
    commit();
}

void RedisStore::keep(const shared::Batch& part) {
    std::unordered_set<InfoHash> touched;
    for (const RemovedPeer& removed : part.removed_peers)
        send({"HDEL", shared::key_of(shared::kPeers, removed.info_hash), shared::peer_key(removed.contact)});
    for (const SwarmRecord& swarm : part.swarms) write_swarm(swarm);
    for (const PeerRecord& peer : part.peers) {
        if (peer.refresh) continue;
        const std::string key = shared::key_of(shared::kPeers, peer.info_hash);
        send({"HSET", key, shared::peer_key(peer.contact), shared::peer_value(peer)});
        // In each batch: with its last peer the key goes, and the next one makes it anew.
        if (touched.insert(peer.info_hash).second) send({"EXPIRE", key, kPeersLive});
        // A registered swarm's key never expires; to GT that is later than any time.
        if (prolonged_.insert(peer.info_hash).second)
            send({"EXPIRE", shared::key_of(shared::kSwarm, peer.info_hash), kCountsLive, "GT"});
    }
}

void RedisStore::write_swarm(const SwarmRecord& swarm) {
    const std::string key = shared::key_of(shared::kSwarm, swarm.info_hash);
    send({"HSET", key, "info", shared::swarm_value(swarm)});
    for (const TrackerCount& count : swarm.counts) {
        // What others counted is only filled in where it is missing: they know it better.
        const std::string field = std::string(kCountPrefix) + hex(count.tracker);
        send({count.tracker == options_.tracker ? "HSET" : "HSETNX", key, field,
              std::to_string(count.completed)});
    }
    if (swarm.registered) {
        send({"PERSIST", key});
    } else {
        send({"EXPIRE", key, swarm.name == kRetiredReleaseName ? kRetiredReleaseLives : kCountsLive});
    }
}

void RedisStore::drain() {
    for (; unread_ > 0; --unread_) connection_->read();
}

}  // namespace shoal::tracker
