#include "client/push/launch/launcher_process.hpp"

#include <fmt/format.h>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

namespace shoal::client::push {

LauncherProcess::LauncherProcess(const std::vector<std::string>& command, Poller& poller, std::size_t owner,
                                 std::optional<std::vector<std::string>> environment) try
    : process_(command, ChildProcess::Streams::kPipes, ChildProcess::Isolation::kSession,
               std::move(environment)) {
    process_.add_to(poller, owner);
} catch (const std::system_error& error) {
    const int number = error.code().value();
    if (number == EMFILE || number == ENFILE) throw file_error("a pipe to the launcher", number);
    throw Error(ExitCode::kFailed, fmt::format("cannot start '{}'", command.front()), error.code().message(),
                number == EAGAIN ? "raise the limit of processes (ulimit -u)"
                                 : "install it, or name another program with --launcher",
                number);
}

HostConnection::Received LauncherProcess::receive() {
    const bool exited = process_.has_exited();
    Received received{process_.read_output(), process_.read_errors(), {}};
    timed_out_ = timed_out_ || received.errors.contains("timed out during banner exchange");
    if (exited) {
        // After a normal exit its group stays, because it may hold a shared ssh connection.
        // A ProxyCommand that has outlived its ssh would keep its place in a queue, ahead of the next
        // attempt.
        if (terminated_ || timed_out_) process_.signal(SIGKILL);
        received.exit_code = process_.wait();
        process_.close();
    }
    return received;
}

void LauncherProcess::terminate() {
    // SIGTERM comes first, so that srun can cancel its step.
    process_.signal(std::exchange(terminated_, true) ? SIGKILL : SIGTERM);
}

}  // namespace shoal::client::push
