#include "client/mirror/cache/task_threads.hpp"

#include <tuple>
#include <utility>

#include "common/base/log.hpp"
#include "common/base/thread_name.hpp"

namespace shoal::mirror {

void TaskThreads::start(const char* name, std::function<void()> task) {
    std::ignore = running();
    auto started = std::async(std::launch::async, [name, task = std::move(task)]() mutable {
        name_this_thread(name);
        try {
            std::exchange(task, nullptr)();  // what it holds is released as soon as it ends
        } catch (const std::exception& failure) {
            log::error("a task of the mirror failed", {{"task", name}, {"why", failure.what()}});
        }
    });
    const Lock lock(mutex_);
    tasks_.push_back(std::move(started));
}

std::size_t TaskThreads::running() {
    const Lock lock(mutex_);
    tasks_.remove_if(
        [](const auto& task) { return task.wait_for(std::chrono::seconds(0)) == std::future_status::ready; });
    return tasks_.size();
}

void TaskThreads::join() {
    std::list<std::future<void>> tasks;  // its destructor waits, after the lock is released
    const Lock lock(mutex_);
    tasks.swap(tasks_);
}

}  // namespace shoal::mirror
