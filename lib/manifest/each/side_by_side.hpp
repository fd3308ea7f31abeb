#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <iterator>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/mutex.hpp"

namespace shoal::each {

/// Numbered tasks on several threads, whose results come to the thread that made this, in the order in which
/// they are done.
template <typename Result>
class SideBySide {
  public:
    /// Does task number `task` and appends what comes of it. `thread` counts from 0. Throws nothing.
    using Step = std::function<void(unsigned thread, std::size_t task, std::vector<Result>& out)>;

    SideBySide(std::size_t tasks, unsigned threads, Step step)
        : tasks_(tasks), step_(std::move(step)), working_(threads) {
        for (unsigned i = 0; i < threads; ++i) threads_.emplace_back([this, i] { work(i); });
    }
    SideBySide(const SideBySide&) = delete;
    SideBySide& operator=(const SideBySide&) = delete;
    ~SideBySide() { stop(); }

    /// What was done since the last call, after waiting for it a tenth of a second at most. Nothing once all
    /// is done and taken.
    std::optional<std::vector<Result>> take() {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
        Lock lock(mutex_);
        while (done_.empty() && working_ > 0 && changed_.wait_until(lock, deadline)) {
        }
        if (done_.empty() && working_ == 0) return std::nullopt;
        return std::exchange(done_, {});
    }
    /// No further task is begun.
    void stop() { stopping_ = true; }
    [[nodiscard]] bool stopping() const { return stopping_; }

  private:
    void work(unsigned thread) {
        std::vector<Result> results;
        for (std::size_t task = next_++; task < tasks_ && !stopping_; task = next_++) {
            results.clear();
            step_(thread, task, results);
            const Lock lock(mutex_);
            std::move(results.begin(), results.end(), std::back_inserter(done_));
            changed_.notify_one();
        }
        const Lock lock(mutex_);
        --working_;
        changed_.notify_one();
    }

    const std::size_t tasks_;
    const Step step_;
    std::atomic<std::size_t> next_{0};
    std::atomic<bool> stopping_{false};
    Mutex mutex_;
    Condition changed_;
    std::vector<Result> done_ SHOAL_GUARDED_BY(mutex_);
    unsigned working_ SHOAL_GUARDED_BY(mutex_);  // threads that have not ended
    std::vector<std::jthread> threads_;
};

}  // namespace shoal::each
