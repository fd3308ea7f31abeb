#include "client/push/launcher_process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

constexpr std::size_t kMaxReadBytes = 1u << 20;  // of a line, and of one turn of a launcher
constexpr std::size_t kKeptErrorBytes = 1000;

struct Pipe {
    FileDescriptor read;
    FileDescriptor write;
};

Pipe open_pipe() {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw file_error("a pipe to the launcher", errno);
    return {FileDescriptor(ends[0]), FileDescriptor(ends[1])};
}

FileDescriptor non_blocking(FileDescriptor descriptor) {
    ::fcntl(descriptor.get(), F_SETFL, O_NONBLOCK);
    return descriptor;
}

/// Returns 0 or an errno.
int spawn_in_new_session(std::vector<std::string>& command, const std::array<int, 3>& streams, pid_t& pid) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    int target = STDIN_FILENO;
    for (const int stream : streams) ::posix_spawn_file_actions_adddup2(&actions, stream, target++);
    ::posix_spawn_file_actions_addclosefrom_np(&actions, target);  // libtorrent's sockets would stay open
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    sigset_t ignored_here;
    sigemptyset(&ignored_here);
    sigaddset(&ignored_here, SIGPIPE);
    ::posix_spawnattr_setsigdefault(&attributes, &ignored_here);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF);
    std::vector<char*> arguments;
    for (std::string& word : command) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    const int error =
        ::posix_spawnp(&pid, arguments.front(), &actions, &attributes, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    ::posix_spawnattr_destroy(&attributes);
    return error;
}

/// Closes the pipe at its end.
std::string read_available(FileDescriptor& pipe) {
    std::string bytes;
    std::array<char, 4096> buffer{};
    while (pipe.get() >= 0 && bytes.size() < kMaxReadBytes) {
        const ssize_t count = ::read(pipe.get(), buffer.data(), buffer.size());
        if (count > 0)
            bytes.append(buffer.data(), static_cast<std::size_t>(count));
        else if (count == 0)
            pipe.close();
        else if (errno != EINTR)
            break;
    }
    return bytes;
}

}  // namespace

LauncherProcess::LauncherProcess(std::vector<std::string> command, Poller& poller, std::size_t owner)
    : lines_(kMaxReadBytes) {
    Pipe in = open_pipe();
    Pipe out = open_pipe();
    Pipe errors = open_pipe();
    input_ = non_blocking(std::move(in.write));
    output_ = non_blocking(std::move(out.read));
    error_output_ = non_blocking(std::move(errors.read));
    poller.watch_changes(input_.get(), owner);
    poller.watch_readable(output_.get(), owner);
    poller.watch_readable(error_output_.get(), owner);
    if (const int error =
            spawn_in_new_session(command, {in.read.get(), out.write.get(), errors.write.get()}, pid_))
        throw Error(ExitCode::kFailed, fmt::format("cannot start '{}'", command.front()),
                    std::generic_category().message(error),
                    error == EAGAIN ? "raise the limit of processes (ulimit -u)"
                                    : "install it, or name another program with --launcher",
                    error);
    // The end of its output does not show its exit: a shared ssh connection keeps the pipes open.
    exit_event_ = FileDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0)));
    if (exit_wakes_poller()) poller.watch_readable(exit_event_.get(), owner);
}

LauncherProcess::~LauncherProcess() {
    if (exit_code_) return;
    ::kill(-pid_, SIGKILL);
    while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) continue;
}

void LauncherProcess::send(SharedBytes bytes) {
    queue_.push_back(std::move(bytes));
    flush();
}

void LauncherProcess::flush() {
    while (!queue_.empty() && input_.get() >= 0) {
        const std::string& bytes = *queue_.front();
        const ssize_t count = ::write(input_.get(), bytes.data() + sent_, bytes.size() - sent_);
        if (count < 0 && errno == EAGAIN) return;
        if (count < 0 && errno != EINTR) input_.close();  // its exit or a timeout reports the failure
        if (count < 0) continue;
        last_write_ = Clock::now();
        sent_ += static_cast<std::size_t>(count);
        if (sent_ < bytes.size()) continue;
        queue_.pop_front();
        sent_ = 0;
    }
    queue_.clear();
}

std::vector<std::string> LauncherProcess::exchange() {
    if (exit_code_) return {};
    flush();
    reap();
    errors_ += read_available(error_output_);
    errors_.erase(0, errors_.size() - std::min(errors_.size(), kKeptErrorBytes));
    const std::string output = read_available(output_);
    if (exit_code_)
        for (FileDescriptor* descriptor : {&input_, &output_, &error_output_, &exit_event_})
            descriptor->close();
    return lines_.add(output);
}

void LauncherProcess::reap() {
    constexpr int kSignalBase = 128;
    siginfo_t info{};
    if (::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
        // If SIGCHLD is ignored, the system has discarded the status.
        if (errno == ECHILD) exit_code_ = 1;
        return;
    }
    if (info.si_pid == 0) return;
    // Until it is reaped, no other process group can have its number.
    if (terminated_) ::kill(-pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
    exit_code_ = info.si_status + (info.si_code == CLD_EXITED ? 0 : kSignalBase);
}

void LauncherProcess::end(Clock::time_point deadline) {
    input_.close();
    queue_.clear();
    deadline_ = std::min(deadline, deadline_.value_or(deadline));
}

void LauncherProcess::enforce_deadline(Clock::time_point now) {
    if (exit_code_ || !deadline_ || now < *deadline_) return;
    // SIGTERM comes first, so that srun can cancel its step.
    ::kill(-pid_, std::exchange(terminated_, true) ? SIGKILL : SIGTERM);
    deadline_ = now + std::chrono::seconds(2);
}

std::string LauncherProcess::last_errors() const {
    constexpr std::size_t kLines = 2;
    std::deque<std::string_view> last;
    for (const std::string_view line : split_at(errors_, '\n')) {
        // ssh prints this notice when it meets a host for the first time.
        if (!trimmed(line).empty() && !line.starts_with("Warning: Permanently added"))
            last.push_back(trimmed(line));
        if (last.size() > kLines) last.pop_front();
    }
    std::string text = fmt::format("{}", fmt::join(last, "; "));
    if (text.ends_with('.')) text.pop_back();  // advice may follow
    return text;
}

}  // namespace shoal::client::push
