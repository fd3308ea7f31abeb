#include "client/content/file_jobs.hpp"

#include <utility>

namespace shoal::client {

FileJobs::~FileJobs() {
    const Lock lock(mutex_);
    stop_ = true;
    abandon_ = true;
}

void FileJobs::start(std::int64_t id, std::function<void(const Stopped&)> work) {
    {
        const Lock lock(mutex_);
        waiting_.push_back({id, std::move(work)});
    }
    thread_.add([this] { run_next(); });
}

void FileJobs::cancel(std::int64_t id) {
    const auto of_it = [id](const auto& one) { return one.id == id; };
    Lock lock(mutex_);
    std::erase_if(waiting_, of_it);
    if (running_ == id) {
        abandon_ = true;
        while (running_ == id) changed_.wait(lock);
    }
    std::erase_if(ended_, of_it);
}

std::vector<FileJobs::Ended> FileJobs::take() {
    const Lock lock(mutex_);
    event_.take();
    return std::exchange(ended_, {});
}

void FileJobs::run_next() {
    Lock lock(mutex_);
    if (stop_ || waiting_.empty()) return;  // cancel() removes a job, but not its call of this function
    const Job job = std::move(waiting_.front());
    waiting_.pop_front();
    running_ = job.id;
    abandon_ = false;
    lock.unlock();
    std::exception_ptr failure;
    try {
        job.work([this] { return abandon_.load(); });
    } catch (...) {
        failure = std::current_exception();
    }
    lock.lock();
    running_.reset();
    ended_.push_back({job.id, std::move(failure)});
    event_.signal();
    changed_.notify_all();
}

}  // namespace shoal::client
