#include "tracker/shared/redis_leases.hpp"

#include <hiredis/hiredis.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/log.hpp"
#include "tracker/shared/redis_keys.hpp"
#include "tracker/shared/redis_master.hpp"

namespace shoal::tracker {
namespace {

constexpr std::chrono::milliseconds kLeaseWait{100};
constexpr std::chrono::seconds kLeaseRetryPause{1};
constexpr std::size_t kMaxLeaseRequests = 16384;

std::string lease_name(const LeaseKey& key) {
    return std::string(shared::kLeaseKey) + key.hex();
}

}  // namespace

RedisLeases::RedisLeases(RedisAddress address) : address_(std::move(address)), thread_([this] { run(); }) {}

RedisLeases::~RedisLeases() {
    {
        const Lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
}

bool RedisLeases::acquire(const LeaseKey& key, const std::string& holder, Time now) {
    const bool unknown = !known_.holder_of(key, now);
    if ((unknown && known_.is_full(now)) || !submit({Action::kAcquire, key, holder}, unknown))
        return known_.acquire(key, holder, now);
    return known_.holder_of(key, now) == holder;
}

void RedisLeases::release(const LeaseKey& key, const std::string& holder) {
    known_.release(key, holder);
    submit({Action::kRelease, key, holder}, false);
}

bool RedisLeases::submit(Request request, bool wait) {
    Lock lock(mutex_);
    if (queue_.size() >= kMaxLeaseRequests) return false;
    queue_.push_back(std::move(request));
    changed_.notify_all();
    const std::uint64_t position = finished_ + queue_.size();
    // Measured from the oldest request, so that a silent Redis delays a caller's thread only once.
    const Time deadline = queue_.front().queued + kLeaseWait;
    while (wait && available_ && finished_ < position) wait = changed_.wait_until(lock, deadline);
    return available_;
}

void RedisLeases::run() {
    bool warned = false;
    for (Batch batch = next_batch(); !batch.empty(); batch = next_batch()) {
        bool sent = true;
        try {
            send(batch);
        } catch (const RedisFailure& failure) {
            sent = false;
            connection_.reset();
            if (!warned)
                log::warning("Redis is unavailable, granting leases locally", {{"error", failure.what()}});
        }
        warned = !sent;
        Lock lock(mutex_);
        available_ = sent;
        changed_.notify_all();
        const Time retry = std::chrono::steady_clock::now() + kLeaseRetryPause;
        for (bool pause = !sent; pause && !stopping_;) pause = changed_.wait_until(lock, retry);
        // What was requested during an outage has been decided locally.
        const std::size_t count = sent ? batch.size() : queue_.size();
        queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(count));
        finished_ += count;
    }
}

RedisLeases::Batch RedisLeases::next_batch() {
    Lock lock(mutex_);
    while (queue_.empty() && !stopping_) changed_.wait(lock);
    if (stopping_) return {};
    const auto differs = [action = queue_.front().action](const Request& one) {
        return one.action != action;
    };
    return {queue_.begin(), std::find_if(queue_.begin(), queue_.end(), differs)};
}

void RedisLeases::send(const Batch& batch) {
    try {
        if (connection_) return apply(batch);
    } catch (const RedisFailure&) {
        connection_.reset();  // Redis may have closed it while it was idle.
    }
    connection_ = connect_to_master(address_, kRedisTimeout);
    apply(batch);
}

void RedisLeases::apply(const Batch& batch) {
    const std::vector<std::string> holders = claim(batch);
    std::size_t commands = 0;
    for (std::size_t i = 0; i < batch.size(); ++i) {
        const Request& request = batch[i];
        const bool owned = holders[i] == request.holder;
        if (request.action == Action::kAcquire) {
            known_.assign(request.key, holders[i], std::chrono::steady_clock::now());
            if (owned)
                connection_->append({"EXPIRE", lease_name(request.key), std::to_string(kLeaseTime.count())});
        } else {
            known_.release(request.key, request.holder);
            if (owned) connection_->append({"DEL", lease_name(request.key)});
        }
        if (owned) ++commands;
    }
    for (; commands > 0; --commands) connection_->read();
}

// A hash in a transaction needs no permissions beyond those for swarms, unlike SET NX or a script.
std::vector<std::string> RedisLeases::claim(const Batch& batch) {
    const bool acquires = batch.front().action == Action::kAcquire;
    const std::size_t each = acquires ? 3 : 1;
    connection_->append({"MULTI"});
    for (const Request& request : batch) {
        const std::string name = lease_name(request.key);
        if (acquires) {
            connection_->append({"HSETNX", name, "holder", request.holder});
            connection_->append({"EXPIRE", name, std::to_string(kLeaseTime.count()), "NX"});
        }
        connection_->append({"HGET", name, "holder"});
    }
    connection_->append({"EXEC"});
    for (std::size_t i = 0; i <= each * batch.size(); ++i) connection_->read();
    const RedisReply reply = connection_->read();
    const auto results = list_of(*reply);
    if (results.size() != each * batch.size())
        throw RedisFailure(RedisFailure::Kind::kAway, "unexpected reply to a transaction");
    std::vector<std::string> holders;
    for (std::size_t i = each - 1; i < results.size(); i += each)
        holders.emplace_back(results[i]->type == REDIS_REPLY_NIL ? std::string_view() : text_of(*results[i]));
    return holders;
}

}  // namespace shoal::tracker
