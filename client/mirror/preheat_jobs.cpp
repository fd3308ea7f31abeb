#include "client/mirror/preheat_jobs.hpp"

#include "client/remote/preheat/preheat_pull.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"

namespace shoal::mirror {

daemon::PreheatProgress PreheatJobs::follow(const std::string& id, const std::string& address,
                                            const daemon::PreheatRequest& request) {
    constexpr std::size_t kMaxJobs = 1024;
    Lock lock(mutex_);
    if (const auto found = jobs_.find(id); found != jobs_.end())
        return found->second.done ? std::move(jobs_.extract(found).mapped()) : daemon::PreheatProgress();
    if (jobs_.size() >= kMaxJobs) std::erase_if(jobs_, [](const auto& job) { return job.second.done; });
    if (jobs_.size() >= kMaxJobs)
        throw Error(ExitCode::kFailed, request.reference, "too many images and models wait to be preheated");
    jobs_.try_emplace(id);
    lock.unlock();
    threads_.add([this, id, address, request] { run(id, address, request); });
    return {};
}

void PreheatJobs::run(const std::string& id, const std::string& address,
                      const daemon::PreheatRequest& request) {
    daemon::PreheatProgress result{true};
    try {
        if (cancelled_) throw Error(ExitCode::kInterrupted, request.reference, "the daemon is stopping");
        result.blobs = remote::pull_through(
            address, {request.reference, request.upstream, request.platforms, request.credentials},
            [this] { return cancelled_.load(); });
    } catch (const std::exception& failure) {
        result.error = failure.what();
        log::warning("cannot preheat", {{"why", result.error}});
    }
    const Lock lock(mutex_);
    jobs_[id] = std::move(result);
}

}  // namespace shoal::mirror
