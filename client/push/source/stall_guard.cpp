#include "client/push/source/stall_guard.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "client/output/print.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {

std::string stall_warning(const std::string& source, std::chrono::milliseconds duration) {
    return fmt::format("{}: the source has not responded for {}; the push waits for it", printable(source),
                       format_duration(duration));
}

// The thread has a copy of the job, whose facts the guarded step may change.
StallGuard::StallGuard(std::string source, const Job& job)
    : thread_([this, source = std::move(source), job] { watch(source, job); }) {
    // A signal would wait for this thread, which cannot handle it during a call into the file system.
    sigset_t signals;
    sigemptyset(&signals);
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaddset(&signals, number);
    ::pthread_sigmask(SIG_BLOCK, &signals, &previous_mask_);
}

StallGuard::~StallGuard() {
    ::pthread_sigmask(SIG_SETMASK, &previous_mask_, nullptr);
    ended_.signal();
    thread_.join();
}

void StallGuard::watch(const std::string& source, const Job& job) const {
    using std::chrono::steady_clock;
    constexpr std::chrono::seconds kGrace{3};
    auto warn_at = steady_clock::now() + kStalledAfter;
    for (auto exit_at = steady_clock::now() + kGrace; steady_clock::now() < exit_at;) {
        ended_.wait_for(std::chrono::milliseconds(200));
        if (ended_.take()) return;
        if (!job.stop.requested()) exit_at = steady_clock::now() + kGrace;
        if (steady_clock::now() < warn_at) continue;
        warn_at = steady_clock::time_point::max();
        job.warn()(stall_warning(source, kStalledAfter));
    }
    const Error error(ExitCode::kInterrupted, printable(source),
                      "interrupted while the source does not respond");
    job.report.failed(job.facts, error);
    print_error(error.what());
    std::fflush(stdout);
    std::_Exit(static_cast<int>(error.code()));
}

}  // namespace shoal::client::push
