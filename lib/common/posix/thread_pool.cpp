#include "common/posix/thread_pool.hpp"

#include <chrono>
#include <utility>

#include "common/base/thread_name.hpp"

namespace shoal {

void ThreadPool::add(std::function<void()> job) {
    {
        const Lock lock(mutex_);
        jobs_.push_back(std::move(job));
        if (jobs_.size() > idle_ && alive_ < max_threads_) start_thread();
    }
    added_.notify_one();
}

void ThreadPool::join() {
    Lock lock(mutex_);
    joining_ = true;
    added_.notify_all();
    while (alive_ > 0) ended_.wait(lock);
    threads_.clear();
    joining_ = false;
}

std::size_t ThreadPool::thread_count() {
    const Lock lock(mutex_);
    return alive_;
}

void ThreadPool::start_thread() {
    threads_.remove_if([](const std::future<void>& thread) {
        return thread.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    try {
        threads_.push_back(std::async(std::launch::async, [this] { run(); }));
        ++alive_;
    } catch (...) {
        if (max_threads_ == kUnlimited) jobs_.pop_back();
        throw;
    }
}

void ThreadPool::run() noexcept {
    if (name_ != nullptr) name_this_thread(name_);
    Lock lock(mutex_);
    while (true) {
        ++idle_;
        while (jobs_.empty() && !joining_ && max_threads_ != kUnlimited) added_.wait(lock);
        if (jobs_.empty() && !joining_ && linger_.count() > 0) added_.wait_for(lock, linger_);
        --idle_;
        if (jobs_.empty()) break;
        {
            const std::function<void()> job = std::move(jobs_.front());
            jobs_.pop_front();
            lock.unlock();
            job();
        }
        lock.lock();
    }
    --alive_;
    ended_.notify_all();
}

}  // namespace shoal
