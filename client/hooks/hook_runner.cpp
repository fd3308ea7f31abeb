#include "client/hooks/hook_runner.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <sstream>
#include <system_error>

#include "client/hooks/hook_facts.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"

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

std::vector<char*> pointers(std::vector<std::string>& texts) {
    std::vector<char*> result;
    for (std::string& text : texts) result.push_back(text.data());
    result.push_back(nullptr);
    return result;
}

/// Starts a program and returns 0 or an errno.
/// @param output  isolates it, with a process group of its own, no input, default signals, and both outputs
/// written to this descriptor; none: it shares all of that with us
int spawn(std::vector<std::string> arguments, std::vector<std::string> environment, std::optional<int> output,
          pid_t& pid) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    sigset_t signals;
    sigemptyset(&signals);
    if (output) {
        ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
        ::posix_spawn_file_actions_adddup2(&actions, *output, STDOUT_FILENO);
        ::posix_spawn_file_actions_adddup2(&actions, *output, STDERR_FILENO);
        ::posix_spawnattr_setpgroup(&attributes, 0);
        ::posix_spawnattr_setsigmask(&attributes, &signals);
        sigfillset(&signals);
    }
    sigaddset(&signals, SIGPIPE);  // we ignore it, and a command's pipelines end by it
    ::posix_spawnattr_setsigdefault(&attributes, &signals);
    ::posix_spawnattr_setflags(&attributes,
                               output ? POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
                                      : POSIX_SPAWN_SETSIGDEF);
    // libtorrent's sockets stay open across exec: a service that a hook starts would keep our port.
    ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    const int error = ::posix_spawnp(&pid, arguments.front().c_str(), &actions, &attributes,
                                     pointers(arguments).data(), pointers(environment).data());
    ::posix_spawn_file_actions_destroy(&actions);
    ::posix_spawnattr_destroy(&attributes);
    return error;
}

int exit_code_of(int status) {
    constexpr int kSignalBase = 128;  // as shells report it
    return WIFEXITED(status) ? WEXITSTATUS(status) : kSignalBase + WTERMSIG(status);
}

}  // namespace

struct HookRunner::Running {
    HookResult result;
    pid_t pid = -1;
    FileDescriptor output;
    FileDescriptor process;  ///< a pidfd: readable once it has ended
    TimePoint deadline;

    void read_output() {
        std::array<char, 4096> buffer{};
        while (true) {
            const ssize_t n = ::read(output.get(), buffer.data(), buffer.size());
            // A closed pipe is readable for ever, so it must not stay with the event loop.
            if (n == 0) output = FileDescriptor();
            if (n <= 0) return;
            result.output.append(buffer.data(), static_cast<std::size_t>(n));
            if (result.output.size() > kMaxOutput) result.output.erase(0, result.output.size() - kMaxOutput);
        }
    }
    /// True where it has ended and was reaped.
    bool reap(bool block) {
        int status = 0;
        if (::waitpid(pid, &status, block ? 0 : WNOHANG) != pid) return false;
        result.exit_code = exit_code_of(status);
        return true;
    }
    void kill_group() const { ::kill(-pid, SIGKILL); }
};

HookRunner::HookRunner() = default;

HookRunner::~HookRunner() {
    for (const auto& running : running_) {
        running->kill_group();
        running->reap(true);
    }
}

void HookRunner::submit(HookJob job, TimePoint now) {
    if (running_.size() >= kMaxRunning)
        waiting_.push_back(std::move(job));
    else
        start(std::move(job), now);
}

void HookRunner::start(HookJob job, TimePoint now) {
    auto running = std::make_unique<Running>();
    running->result.event = job.event;
    running->result.torrent = job.torrent;
    running->result.program = job.command.front();
    running->deadline = now + job.time_limit;
    std::array<int, 2> pipe{};
    if (::pipe2(pipe.data(), O_CLOEXEC) != 0)
        throw std::system_error(errno, std::generic_category(), "pipe2");
    running->output = FileDescriptor(pipe[0]);
    const FileDescriptor write_end(pipe[1]);
    ::fcntl(pipe[0], F_SETFL, O_NONBLOCK);
    const int error = spawn(job.command, environment_of(job), write_end.get(), running->pid);
    if (error != 0) {
        running->result.not_started = std::generic_category().message(error);
        ended_.push_back(std::move(running->result));
        return;
    }
    running->process = FileDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, running->pid, 0)));
    outputs_.add(running->output.get());
    outputs_.add(running->process.get());
    running_.push_back(std::move(running));
}

void HookRunner::cancel(const std::string& event, std::int64_t torrent) {
    const auto same = [&](const auto& one) { return one.event == event && one.torrent == torrent; };
    std::erase_if(waiting_, same);
    std::erase_if(ended_, same);
    std::erase_if(running_, [&](const std::unique_ptr<Running>& running) {
        if (!same(running->result)) return false;
        running->kill_group();
        running->reap(true);
        return true;
    });
}

int HookRunner::file_descriptor() const {
    return outputs_.file_descriptor();
}

std::optional<HookRunner::TimePoint> HookRunner::deadline() const {
    if (!ended_.empty()) return TimePoint::min();
    std::optional<TimePoint> first;
    for (const auto& running : running_)
        if (!first || running->deadline < *first) first = running->deadline;
    return first;
}

std::vector<HookResult> HookRunner::collect(TimePoint now) {
    std::vector<HookResult> results = std::exchange(ended_, {});
    for (auto& running : running_) {
        running->read_output();
        bool ended = running->reap(false);
        if (!ended && now >= running->deadline) {
            running->result.timed_out = true;
            running->kill_group();
            ended = running->reap(true);
        }
        if (!ended) continue;
        running->read_output();
        // What it left behind in the background would keep our pipe and its work going.
        running->kill_group();
        results.push_back(std::move(running->result));
        running.reset();
    }
    running_.erase(std::remove(running_.begin(), running_.end(), nullptr), running_.end());
    while (running_.size() < kMaxRunning && !waiting_.empty()) {
        HookJob next = std::move(waiting_.front());
        waiting_.erase(waiting_.begin());
        start(std::move(next), now);
    }
    return results;
}

bool HookRunner::idle() const {
    return running_.empty() && waiting_.empty() && ended_.empty();
}

DoneHook::DoneHook(const std::string& command, const HookVariables& variables) {
    if (const int error = spawn({"/bin/sh", "-c", command}, environment_with(variables), std::nullopt, pid_))
        throw Error(ExitCode::kFailed, "--on-done", std::generic_category().message(error));
}

std::optional<int> DoneHook::exit_code() {
    int status = 0;
    if (!exit_code_ && ::waitpid(pid_, &status, WNOHANG) == pid_) exit_code_ = exit_code_of(status);
    return exit_code_;
}

void DoneHook::terminate() const {
    if (!exit_code_) ::kill(pid_, SIGTERM);
}

std::vector<std::string> split_command(const std::string& text) {
    std::istringstream words(text);
    std::vector<std::string> command;
    for (std::string word; words >> word;) command.push_back(word);
    return command;
}

}  // namespace shoal::daemon
