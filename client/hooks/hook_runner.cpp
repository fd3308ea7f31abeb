#include "client/hooks/hook_runner.hpp"

#include <algorithm>
#include <csignal>
#include <sstream>
#include <system_error>
#include <utility>

#include "client/hooks/hook_facts.hpp"
#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

/// The readiness socket and the way into the control port are the daemon's alone.
bool is_the_daemons(const std::string& variable) {
    return variable.starts_with("NOTIFY_SOCKET=") || variable.starts_with("SHOAL_RPC_") ||
           variable.starts_with("SHOAL_DAEMON_RPC_");
}

/// Ours, with what the job adds.
std::vector<std::string> environment_of(const HookJob& job) {
    std::vector<std::string> lines = environment_with(job.environment);
    lines.erase(std::remove_if(lines.begin(), lines.end(), is_the_daemons), lines.end());
    return lines;
}

HookResult empty_result(const HookJob& job) {
    return {job.event, job.torrent, job.command.front(), 0, false, {}, {}};
}

}  // namespace

HookRunner::Running::Running(const HookJob& job, TimePoint now, Poller& poller)
    : result(empty_result(job)),
      deadline(now + job.time_limit),
      process(job.command, ChildProcess::Streams::kMergedOutput, ChildProcess::Isolation::kSession,
              environment_of(job)) {
    process.add_to(poller);
}

void HookRunner::submit(HookJob job, TimePoint now) {
    if (running_.size() >= kMaxRunning) return waiting_.push_back(std::move(job));
    try {
        running_.emplace_back(job, now, poller_);
    } catch (const std::system_error& error) {
        ended_.emplace_back(empty_result(job)).not_started = error.code().message();
    }
}

void HookRunner::cancel(const std::string& event, std::int64_t torrent) {
    const auto same = [&](const auto& one) { return one.event == event && one.torrent == torrent; };
    std::erase_if(waiting_, same);
    std::erase_if(ended_, same);
    std::erase_if(running_, [&](const Running& running) { return same(running.result); });
}

std::optional<HookRunner::TimePoint> HookRunner::deadline() const {
    // The clock's epoch is in the past. min() would overflow when the caller subtracts the current time.
    if (!ended_.empty()) return TimePoint();
    if (running_.empty()) return std::nullopt;
    return std::ranges::min_element(running_, {}, &Running::deadline)->deadline;
}

std::vector<HookResult> HookRunner::collect(TimePoint now) {
    std::vector<HookResult> results = std::exchange(ended_, {});
    running_.remove_if([&](Running& running) {
        HookResult& result = running.result;
        const bool exited = running.process.has_exited();
        result.output += running.process.read_output();
        if (result.output.size() > kMaxOutput) result.output.erase(0, result.output.size() - kMaxOutput);
        if (!exited && now < running.deadline) return false;
        // A hook that has ended may have started a service.
        if (!exited) running.process.signal(SIGKILL);
        result.timed_out = !exited;
        result.exit_code = running.process.wait();
        results.push_back(std::move(result));
        return true;
    });
    while (running_.size() < kMaxRunning && !waiting_.empty()) {
        submit(std::move(waiting_.front()), now);
        waiting_.erase(waiting_.begin());
    }
    return results;
}

bool HookRunner::idle() const {
    return running_.empty() && waiting_.empty() && ended_.empty();
}

DoneHook::DoneHook(const std::string& command, const HookVariables& variables) try
    : process_({"/bin/sh", "-c", command}, ChildProcess::Streams::kInherited, ChildProcess::Isolation::kNone,
               environment_with(variables)) {
} catch (const std::system_error& error) {
    throw Error(ExitCode::kFailed, "--on-done", error.code().message());
}

std::optional<int> DoneHook::exit_code() {
    return process_.has_exited() ? std::optional(process_.wait()) : std::nullopt;
}

void DoneHook::terminate() const {
    process_.signal(SIGTERM);
}

std::vector<std::string> split_command(const std::string& text) {
    std::istringstream words(text);
    std::vector<std::string> command;
    for (std::string word; words >> word;) command.push_back(word);
    return command;
}

}  // namespace shoal::daemon
