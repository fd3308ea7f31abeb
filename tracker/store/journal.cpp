#include "tracker/store/journal.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/log.hpp"
#include "tracker/store/store.hpp"

namespace shoal::tracker {
namespace {

// Even when nothing happens the store learns that the tracker lives, or a restart would forget its peers.
constexpr UnixSeconds kHeartbeat = 5;
// Records. What is smaller leaves its memory to the next one.
constexpr std::size_t kLargeBatch = 1024;

}  // namespace

Journal::Journal(ChangeSource& source, Store& store, std::function<UnixSeconds()> now,
                 std::chrono::milliseconds period, std::string name)
    : source_(source), store_(store), now_(std::move(now)), period_(period), name_(std::move(name)) {}

void Journal::run() {
    Lock lock(mutex_);
    while (!stopping_) {
        const auto next = std::chrono::steady_clock::now() + period_;
        while (!stopping_ && asked_ == answered_ && wake_.wait_until(lock, next)) continue;
        if (stopping_) break;
        const std::uint64_t ticket = asked_;
        const bool flush = ticket > answered_;
        lock.unlock();
        const bool written = flush ? write_all() : write_once();
        lock.lock();
        if (!flush) continue;
        answered_ = ticket;
        flushed_ = written;
        answer_.notify_all();
    }
    answer_.notify_all();
}

bool Journal::write_all() {
    if (!write_once()) return false;
    try {
        store_.sync();
    } catch (const StoreFailure& failure) {
        failed(failure.what());
        return false;
    }
    return true;
}

bool Journal::write_once() {
    const bool is_retry = !batch_.empty();
    if (!is_retry) source_.take_changes(batch_);
    const UnixSeconds at = now_();
    const bool in_place = store_.in_place();
    {
        const Lock lock(mutex_);
        state_.file_lost |= !in_place;
        if (batch_.empty() && in_place && at < state_.written_at + kHeartbeat && state_.healthy) return true;
    }
    std::size_t retried = 0;
    try {
        store_.apply(batch_, at);
        // The store is healthy again only when it also has what has changed since the failure.
        if (is_retry) {
            retried = std::exchange(batch_, {}).size();
            source_.take_changes(batch_);
            if (!batch_.empty()) store_.apply(batch_, at);
        }
    } catch (const StoreFailure& failure) {
        failed(failure.what());
        return false;
    }
    succeeded(retried + batch_.size(), at);
    if (batch_.size() > kLargeBatch) {
        batch_ = {};  // a herd's batch would hold its memory for ever
    } else {
        batch_.clear();
    }
    return true;
}

void Journal::succeeded(std::size_t records, UnixSeconds at) {
    const Lock lock(mutex_);
    if (!state_.healthy) log::info(name_ + " is writable again");
    state_.healthy = true;
    state_.error.clear();
    ++state_.transactions;
    state_.records += records;
    state_.written_at = at;
}

void Journal::failed(const std::string& why) {
    const Lock lock(mutex_);
    if (state_.healthy) {
        log::error(name_ + " cannot be written, keeping changes in memory and retrying",
                   {{"error", why}, {"waiting", std::to_string(batch_.size())}});
    }
    state_.healthy = false;
    state_.error = why;
    ++state_.failures;
}

Journal::~Journal() {
    stop();
}

void Journal::start() {
    thread_ = std::thread([this] { run(); });
}

bool Journal::flush() {
    Lock lock(mutex_);
    if (stopping_ || !thread_.joinable()) return false;
    const std::uint64_t ticket = ++asked_;
    wake_.notify_one();
    while (answered_ < ticket && !stopping_) answer_.wait(lock);
    return answered_ >= ticket && flushed_;
}

void Journal::start_flush() {
    const Lock lock(mutex_);
    ++asked_;
    wake_.notify_one();
}

bool Journal::stop() {
    if (!thread_.joinable()) return true;
    {
        const Lock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_one();
    thread_.join();
    // Twice: a batch that failed before may still be there, with newer changes behind it.
    return write_once() && write_once();
}

JournalState Journal::state() const {
    const Lock lock(mutex_);
    return state_;
}

}  // namespace shoal::tracker
