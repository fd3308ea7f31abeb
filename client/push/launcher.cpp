#include "client/push/launcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "client/push/host_list.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

/// One word for sh, csh and fish. Plain words stay as they are, for launchers that use no shell.
std::string shell_word(std::string_view text) {
    constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyz0123456789/._-";
    if (lower_case(text).find_first_not_of(kPlain) == std::string::npos) return std::string(text);
    std::string word = "'";
    for (const char c : text)
        word += c == '\'' || c == '\\' || c == '!' ? fmt::format("'\\{}'", c) : std::string{c};
    return word + "'";
}

/// Runs the program "$1" if it is a current agent, and otherwise a cached or newly unpacked copy. The origin
/// sends nothing after the archive until the agent answers, so `head` cannot read too much. The script is one
/// line because csh cannot quote a line break.
std::string install_script() {
    const auto say = [](const Reply& reply) { return "echo " + shell_word(trimmed(encode_reply(reply))); };
    return fmt::format(
        R"("$1" push-agent {3} </dev/null >/dev/null 2>&1 && exec "$1" push-agent {0}; )"
        R"({1}; read -r id || exit 1; )"
        R"(cache="${{XDG_CACHE_HOME:-$HOME/.cache}}/shoal"; )"
        R"([ -x "$cache/$id/bin/shoal" ] || {{ )"
        R"({2}; read -r size || exit 1; )"
        R"(mkdir -p "$cache" && new=$(mktemp -d "$cache/.new.XXXXXX") || exit 1; )"
        R"(head -c "$size" | tar -xzmf - -C "$new" --no-same-owner && "$new/bin/shoal" --version >/dev/null )"
        R"(|| {{ rm -rf "$new"; exit 1; }}; )"
        R"(mv -T "$new" "$cache/$id" 2>/dev/null || rm -rf "$new"; }}; )"
        R"(exec "$cache/$id/bin/shoal" push-agent {0})",
        kProtocolVersion, say(NeedsProgram{}), say(NeedsArchive{}), kAgentRevision);
}

std::string remote_command(const Launcher& launcher) {
    const std::string& path = launcher.remote_program;
    const std::string program = path.starts_with("~/") ? "~/" + shell_word(path.substr(2)) : shell_word(path);
    if (!launcher.install) return fmt::format("{} push-agent {}", program, kProtocolVersion);
    return fmt::format("sh -c {} sh {}", shell_word(install_script()), program);
}

}  // namespace

std::vector<std::string> Launcher::command_for(const std::string& host) const {
    const std::string remote = remote_command(*this);
    // A step for each node: in a common step, one node that hangs would block the input of all others.
    if (program == "srun")
        return {program,
                "--nodes=1",
                "--ntasks=1",
                "--ntasks-per-node=1",
                "--nodelist=" + host,
                "--overlap",
                "--whole",
                "--cpu-bind=none",
                "--mpi=none",
                "--quiet",
                "--job-name=shoal-push",
                "/bin/sh",
                "-c",
                remote};
    if (program != "ssh") return {program, host, remote};
    std::vector<std::string> options = ssh_options;  // ssh uses the first value of each option
    const auto seconds = std::max<std::int64_t>(1, connect_timeout / std::chrono::seconds(1));
    options.insert(options.end(), {"BatchMode=yes", fmt::format("ConnectTimeout={}", seconds),
                                   "ServerAliveInterval=30", "ClearAllForwardings=yes", "ForwardAgent=no",
                                   "PermitLocalCommand=no", "RemoteCommand=none"});
    std::vector<std::string> command{program, "-T", "-x"};
    for (const std::string& option : options) command.insert(command.end(), {"-o", option});
    command.insert(command.end(), {"--", host, remote});
    return command;
}

Failed Launcher::explain_exit(int exit_code, bool started, const std::string& errors) const {
    constexpr int kNotFound = 127;
    constexpr int kSshFailed = 255;
    const std::string why =
        errors.empty() ? fmt::format("{} exited with code {}", program, exit_code) : errors;
    const auto mentions = [&](std::string_view text) { return errors.find(text) != std::string::npos; };
    if (started) return {ExitCode::kNoPeer, "the connection was lost: " + why};
    if (!install && (exit_code == kNotFound || mentions("push-agent") || mentions("Command not found")))
        return {ExitCode::kFailed,
                fmt::format("shoal is missing or too old ({}): add --install, or give its path with "
                            "--remote-program",
                            why)};
    if (program == "ssh" && (mentions("Permission denied (") || mentions("Host key verification failed")))
        return {ExitCode::kNoPeer, why + ": ssh must be able to log in without asking a question"};
    if (program == "ssh" && mentions("exchange_identification"))
        return {ExitCode::kNoPeer, why + ": if a jump host limits new connections, lower --parallel"};
    return {exit_code == kSshFailed ? ExitCode::kNoPeer : ExitCode::kFailed, why};
}

std::vector<std::string> slurm_nodes() {
    const char* const nodes = std::getenv("SLURM_JOB_NODELIST");
    if (std::getenv("SLURM_JOB_ID") == nullptr || nodes == nullptr) return {};
    return expand_hosts({nodes});
}

}  // namespace shoal::client::push
