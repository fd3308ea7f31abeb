#include "client/content/background_check.hpp"

#include <atomic>
#include <exception>
#include <utility>

#include "client/content/existing_content.hpp"
#include "common/posix/thread_pool.hpp"

namespace shoal::client {
namespace {

/// An abandoned check uses static objects until it ends. So the pool, which all threads share, is a
/// thread-local object of the main thread: exit() destroys those before any static one.
ThreadPool& check_threads = [] -> ThreadPool& {
    thread_local ThreadPool threads(2, "check");
    return threads;
}();

}  // namespace

struct BackgroundCheck::Shared {
    std::atomic<std::uint64_t> bytes_done = 0;
    std::atomic<std::uint64_t> bytes_total = 0;
    std::atomic<bool> cancelled = false;
    std::atomic<bool> ended = false;  ///< publishes the next two
    CheckResult result;
    std::exception_ptr failure;
};

const WakeEvent& BackgroundCheck::ended_event() {
    static const WakeEvent event;
    return event;
}

BackgroundCheck::BackgroundCheck(Work work) : shared_(std::make_shared<Shared>()) {
    check_threads.add([shared = shared_, work = std::move(work), &event = ended_event()] {
        if (shared->cancelled) return;
        try {
            shared->result = work([&](const manifest::CreateProgress& done) {
                shared->bytes_done = done.bytes_done;
                shared->bytes_total = done.bytes_total;
                return !shared->cancelled;
            });
        } catch (const std::exception&) {
            shared->failure = std::current_exception();
        }
        shared->ended = true;
        event.signal();
    });
}

BackgroundCheck::~BackgroundCheck() {
    shared_->cancelled = true;
}

manifest::CreateProgress BackgroundCheck::progress() const {
    return {shared_->bytes_done, shared_->bytes_total};
}

bool BackgroundCheck::has_ended() const {
    return shared_->ended;
}

CheckResult BackgroundCheck::take() {
    if (shared_->failure) std::rethrow_exception(shared_->failure);
    return std::move(shared_->result);
}

BackgroundCheck::Work recheck_served(std::string manifest_bytes, manifest::Manifest wanted,
                                     std::filesystem::path root) {
    return [bytes = std::move(manifest_bytes), wanted = std::move(wanted),
            root = std::move(root)](const manifest::CreateProgressFunction& progress) {
        CheckResult result{ContentWatch(wanted, root)};
        result.differs = difference(bytes, wanted, root, manifest::Match::kBytes, progress);
        return result;
    };
}

}  // namespace shoal::client
