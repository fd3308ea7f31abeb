#include "client/commands/done_hook.hpp"

#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string_view>
#include <system_error>

#include "client/hooks/hook_facts.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

DoneHook::DoneHook(const std::string& command, const daemon::HookVariables& variables) {
    std::vector<std::string> environment = daemon::environment_with(variables);
    std::vector<char*> pointers;
    for (std::string& entry : environment) pointers.push_back(entry.data());
    pointers.push_back(nullptr);

    std::string shell = "/bin/sh";
    std::string flag = "-c";
    std::string text = command;
    char* const arguments[] = {shell.data(), flag.data(), text.data(), nullptr};
    // libtorrent's sockets stay open across exec: a service that the command starts would keep our port.
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
    // We ignore SIGPIPE, and its pipelines end by it.
    posix_spawnattr_t attributes;
    ::posix_spawnattr_init(&attributes);
    sigset_t defaults;
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGPIPE);
    ::posix_spawnattr_setsigdefault(&attributes, &defaults);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
    const int error = ::posix_spawn(&pid_, shell.c_str(), &actions, &attributes, arguments, pointers.data());
    ::posix_spawn_file_actions_destroy(&actions);
    ::posix_spawnattr_destroy(&attributes);
    if (error != 0) {
        throw Error(ExitCode::kFailed, "--on-done", std::generic_category().message(error));
    }
}

std::optional<int> DoneHook::exit_code() {
    if (exit_code_) return exit_code_;
    int status = 0;
    if (::waitpid(pid_, &status, WNOHANG) != pid_) return std::nullopt;
    constexpr int kSignalBase = 128;  // as shells report it
    exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : kSignalBase + WTERMSIG(status);
    return exit_code_;
}

void DoneHook::terminate() const {
    if (!exit_code_) ::kill(pid_, SIGTERM);
}

}  // namespace shoal::client
