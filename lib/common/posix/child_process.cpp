#include "common/posix/child_process.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

namespace shoal {
namespace {

/// Opens the pipe for one of the child's standard streams, and returns the child's end.
FileDescriptor open_pipe(int stream, FileDescriptor& parent_end) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
    if (stream == STDIN_FILENO) std::swap(ends[0], ends[1]);
    ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
    parent_end = FileDescriptor(ends[0]);
    return FileDescriptor(ends[1]);
}

/// Closes the pipe at its end, since it would stay readable.
std::string read_available(FileDescriptor& pipe) {
    constexpr std::size_t kMaxBytes = 1u << 20;  // so that endless output cannot block an event loop
    std::string bytes;
    std::array<char, 4096> buffer{};
    while (pipe.get() >= 0 && bytes.size() < kMaxBytes) {
        const ssize_t count = ::read(pipe.get(), buffer.data(), buffer.size());
        if (count == 0) pipe.close();
        if (count <= 0) break;
        bytes.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return bytes;
}

void set_isolation(posix_spawnattr_t& attributes, ChildProcess::Isolation isolation) {
    int flags = POSIX_SPAWN_SETSIGDEF;
    sigset_t signals;
    sigemptyset(&signals);
    if (isolation != ChildProcess::Isolation::kNone) {
        flags |= isolation == ChildProcess::Isolation::kGroup ? POSIX_SPAWN_SETPGROUP : POSIX_SPAWN_SETSID;
        flags |= POSIX_SPAWN_SETSIGMASK;
        ::posix_spawnattr_setsigmask(&attributes, &signals);
        sigfillset(&signals);
    }
    sigaddset(&signals, SIGPIPE);  // StopSignal ignores it, but a shell's pipelines need it
    ::posix_spawnattr_setsigdefault(&attributes, &signals);
    ::posix_spawnattr_setflags(&attributes, static_cast<short>(flags));
}

}  // namespace

std::vector<char*> pointers_to(std::vector<std::string>& words) {
    std::vector<char*> pointers;
    pointers.reserve(words.size() + 1);
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

ChildProcess::ChildProcess(std::vector<std::string> command, Streams streams, Isolation isolation,
                           std::optional<std::vector<std::string>> environment)
    : isolated_(isolation != Isolation::kNone) {
    std::signal(SIGCHLD, SIG_DFL);  // if it was inherited as ignored, the system would discard exit codes
    const bool pipes = streams == Streams::kPipes;
    const auto in = pipes ? open_pipe(STDIN_FILENO, input_) : FileDescriptor();
    const auto out = streams != Streams::kInherited ? open_pipe(STDOUT_FILENO, output_) : FileDescriptor();
    const auto errors = pipes ? open_pipe(STDERR_FILENO, errors_) : FileDescriptor();

    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    if (streams != Streams::kInherited) {
        if (pipes)
            ::posix_spawn_file_actions_adddup2(&actions, in.get(), STDIN_FILENO);
        else
            ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
        ::posix_spawn_file_actions_adddup2(&actions, out.get(), STDOUT_FILENO);
        ::posix_spawn_file_actions_adddup2(&actions, pipes ? errors.get() : out.get(), STDERR_FILENO);
    }
    // libtorrent's sockets stay open across exec, so a service that the child starts would keep the port.
    ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    set_isolation(attributes, isolation);
    const int error =
        ::posix_spawnp(&pid_, command.front().c_str(), &actions, &attributes, pointers_to(command).data(),
                       environment ? pointers_to(*environment).data() : environ);
    ::posix_spawn_file_actions_destroy(&actions);
    ::posix_spawnattr_destroy(&attributes);
    if (error != 0) throw std::system_error(error, std::generic_category(), command.front());
    exit_event_ = FileDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0)));
}

ChildProcess::~ChildProcess() {
    if (isolated_) signal(SIGKILL);
    if (isolated_ || has_exited()) wait();
}

void ChildProcess::add_to(Poller& poller, std::size_t owner) const {
    poller.add(input_.get(), owner, Poller::Trigger::kChange);
    for (const auto* descriptor : {&output_, &errors_, &exit_event_}) poller.add(descriptor->get(), owner);
}

void ChildProcess::close() {
    for (auto* descriptor : {&input_, &output_, &errors_, &exit_event_}) descriptor->close();
}

std::string ChildProcess::read_output() {
    return read_available(output_);
}

std::string ChildProcess::read_errors() {
    return read_available(errors_);
}

void ChildProcess::signal(int number) const {
    if (!exit_code_) ::kill(isolated_ ? -pid_ : pid_, number);
}

bool ChildProcess::has_exited() const {
    siginfo_t info{};
    return exit_code_ || ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid != 0;
}

int ChildProcess::wait() {
    constexpr int kSignalBase = 128;
    if (exit_code_) return *exit_code_;
    siginfo_t info{};
    while (::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED) != 0 && errno == EINTR) continue;
    return exit_code_.emplace(info.si_status + (info.si_code == CLD_EXITED ? 0 : kSignalBase));
}

}  // namespace shoal
