#include "client/push/launch/launcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "client/portable/relay_command.hpp"
#include "client/portable/system_tool.hpp"
#include "common/base/version.hpp"
#include "common/net/resolve_name.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

constexpr int kSshFailed = 255;

/// Runs the program "$1" if it is a current agent, and otherwise a cached or newly unpacked copy. The origin
/// sends nothing after the relay or the archive until the host answers, so `head` cannot read too much. The
/// script is one line because csh cannot quote a line break.
std::string install_script(bool joins_fleet) {
    const auto say = [](const Reply& reply) { return "echo " + shell_word(trimmed(encode_reply(reply))); };
    return fmt::format(
        R"("$1" {agent}{probe} </dev/null >/dev/null 2>&1 && exec "$1" {agent}; )"
        R"(fail() {{ echo "$*" >&2; exit 1; }}; )"
        R"sh(printf {needs_program} "$(uname -sm)"; echo; read -r id || exit 1; )sh"
        R"(home="${{{variable}:-${{HOME:-/dev/null}}/{directory}}}/shoal"; name=shoal-cache-$(id -u); )"
        R"(set -- "$home"{temporary}; )"
        // In a temporary directory, another user could have prepared the cache.
        R"(trusted() {{ [ "$cache" = "$home" ] || {{ [ ! -L "$cache" ] && [ -O "$cache" ]; }}; }}; )"
        R"(works() {{ "$cache/$id/bin/shoal" --version </dev/null >/dev/null 2>&1; }}; )"
        R"(start() {{ exec "$cache/$id/bin/shoal" {agent}; }}; )"
        R"(for cache in "$@"{joined}; do trusted && works && start; done; )"
        R"({needs_archive}; read -r size sum relay_size || exit 1; )"
        // The directory is tested first. It needs room for the archive and its content.
        R"(has_room() {{ set -- $(df -Pk "$new" | tail -n 1); ! [ "$4" -lt $((size / {per_kilobyte})) ]; }}; )"
        R"(executes() {{ echo : >"$new/t" && chmod u+x "$new/t" && "$new/t" && rm "$new/t"; }}; )"
        R"(new=; for cache; do (umask 077; mkdir -p "$cache") && trusted && )"
        R"(new=$(mktemp -d "$cache/.new.XXXXXX") || continue; )"
        R"(has_room && executes && break; rm -rf "$new"; new=; done 2>/dev/null; )"
        R"([ -n "$new" ] || fail "shoal cannot be stored and run in {places}: )"
        R"(set {variable} on the host, or use --remote-program"; )"
        // The relay keeps running, so on NFS its file would prevent the removal of the new directory.
        R"(relay="$cache/{relay}.${{new##*.}}"; )"
        R"(fetch() {{ head -c "$relay_size" | gzip -d >"$relay" && chmod u+x "$relay" && )"
        R"(command -v {sum} >/dev/null && "$relay" "$new/archive" && )"
        R"sh([ "$({sum} <"$new/archive")" = "$sum  -" ]; }}; )sh"
        // Without a reader, these two replies must not end the script before it has cleaned up.
        R"(if fetch; then ({verified}); else ({unverified}); head -c "$size" >"$new/archive"; fi; )"
        R"(rm -f "$relay"; )"
        R"(tar {unpack} -C "$new" --no-same-owner && "$new/bin/shoal" --version >/dev/null )"
        R"(|| {{ rm -rf "$new"; exit 1; }}; rm -f "$new/archive"; )"
        // An existing copy is from a host with the same home, or has lost files to a cleaner of /tmp.
        R"(mv -T "$new" "$cache/$id" 2>/dev/null || works || )"
        R"({{ mv -T "$cache/$id" "$new.old"; mv -T "$new" "$cache/$id"; }}; rm -rf "$new" "$new.old"; start)",
        fmt::arg("agent", joins_fleet ? "fleet-agent" : fmt::format("push-agent {}", kProtocolVersion)),
        fmt::arg("probe", joins_fleet ? fmt::format(" --probe {}", version()) : ""),
        fmt::arg("joined", joins_fleet ? "" : R"( "${XDG_DATA_HOME:-$HOME/.local/share}/shoal")"),
        fmt::arg("unpack", joins_fleet ? R"(-xmf "$new/archive")" : R"(-xzmf - <"$new/archive")"),
        fmt::arg("sum", joins_fleet ? "b2sum" : "sha256sum"),
        fmt::arg("per_kilobyte", joins_fleet ? 300 : 200),
        fmt::arg("variable", joins_fleet ? "XDG_DATA_HOME" : "XDG_CACHE_HOME"),
        fmt::arg("directory", joins_fleet ? ".local/share" : ".cache"),
        fmt::arg("temporary", joins_fleet ? "" : R"( "${TMPDIR:-/tmp}/$name" "/var/tmp/$name")"),
        fmt::arg("places", joins_fleet ? "$1" : "$1, $2 or $3"), fmt::arg("relay", kRelayCommand),
        fmt::arg("verified", say(RelayResult{true})), fmt::arg("unverified", say(RelayResult{false})),
        fmt::arg("needs_program", shell_word(trimmed(encode_reply(NeedsProgram{"%s"})))),
        fmt::arg("needs_archive", say(NeedsArchive{})));
}

std::vector<std::string> ssh_command(const Launcher& launcher, const Host& host) {
    // ssh uses the first value of each option.
    std::vector<std::string> command{"ssh", "-T", "-x"};
    if (!host.port.empty()) command.insert(command.end(), {"-p", host.port});
    if (!host.identity_file.empty()) command.insert(command.end(), {"-i", host.identity_file});
    std::vector<std::string> options = launcher.ssh_options;
    const auto seconds = std::max<std::int64_t>(1, launcher.connect_timeout / std::chrono::seconds(1));
    // It still uses a shared connection. As the master of one, it could not exit before the user's other
    // logins.
    options.insert(options.end(),
                   {"ControlMaster=no", "BatchMode=yes", fmt::format("ConnectTimeout={}", seconds),
                    "ServerAliveInterval=30", "ClearAllForwardings=yes", "ForwardAgent=no",
                    "PermitLocalCommand=no", "RemoteCommand=none"});
    for (const std::string& option : options) command.insert(command.end(), {"-o", option});
    command.insert(command.end(), {"--", host.user.empty() ? host.address : host.user + "@" + host.address});
    return command;
}

bool mentions(std::string_view errors, std::initializer_list<std::string_view> texts) {
    return std::ranges::any_of(texts, [&](std::string_view text) { return errors.contains(text); });
}

}  // namespace

std::string shell_word(std::string_view text) {
    constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyz0123456789/._-";
    if (lower_case(text).find_first_not_of(kPlain) == std::string::npos) return std::string(text);
    std::string word = "'";
    for (const char c : text)
        word += c == '\'' || c == '\\' || c == '!' ? fmt::format("'\\{}'", c) : std::string{c};
    return word + "'";
}

std::string Launcher::remote_command(bool with_script) const {
    const std::string path = remote_program.starts_with("~/") ? "~/" + shell_word(remote_program.substr(2))
                                                              : shell_word(remote_program);
    const std::string_view prefix = sudo ? "sudo -n -H -- " : "";
    if (!with_script) return fmt::format("{}{} push-agent {}", prefix, path, kProtocolVersion);
    return fmt::format("{}sh -c {} sh {}", prefix, shell_word(install_script(joins_fleet)), path);
}

std::vector<std::string> Launcher::command_for(const Host& host, bool with_script) const {
    std::vector<std::string> command{program, host.name};
    if (program == "ssh") command = ssh_command(*this, host);
    if (program == "srun") {
        command = slurm.srun_for({host.name});
        command.insert(command.end(), {"/bin/sh", "-c"});
    }
    command.push_back(remote_command(with_script));
    return command;
}

std::vector<IpAddress> Launcher::ssh_addresses(const Host& host) const {
    std::vector<std::string> command = ssh_command(*this, host);
    command.insert(command.begin() + 1, "-G");  // prints the configuration without connecting
    const std::string configuration = run_system_tool(command).output;
    if (mentions(configuration, {"\nproxyjump ", "\nproxycommand "})) return {};
    for (std::string_view line : split_at(configuration, '\n'))
        if (take_until(line, ' ') == "hostname") return resolve_name(std::string(line));
    return {};
}

bool Launcher::was_dropped(int exit_code, const std::string& errors) const {
    // Any failure of a jump host also ends with a closed connection. Repeating a refused login could lock the
    // account.
    return program == "ssh" && exit_code == kSshFailed &&
           mentions(errors, {"Connection closed by", "Connection reset by"}) &&
           !mentions(errors, {"denied", "fail", "expired", "ssh: "});
}

bool Launcher::got_no_banner(int exit_code, const std::string& errors) const {
    return program == "ssh" && exit_code == kSshFailed &&
           mentions(errors, {"timed out during banner exchange"});
}

bool Launcher::lookup_failed_temporarily(int exit_code, const std::string& errors) const {
    // The texts of EAI_AGAIN in glibc and in musl. glibc reports EAI_NODATA if only the query for the
    // host's own address family failed.
    return program == "ssh" && exit_code == kSshFailed &&
           mentions(errors, {"Temporary failure in name resolution", ": Try again",
                             "No address associated with hostname"});
}

bool Launcher::lacks_program(int exit_code, const std::string& errors) const {
    constexpr int kNotFound = 127;
    // With sudo, that code means that sudo itself is missing.
    if (sudo)
        return !install && exit_code != kNotFound && mentions(errors, {"push-agent", "command not found"});
    return !install && (exit_code == kNotFound || mentions(errors, {"push-agent", "Command not found"}));
}

Failed Launcher::explain_exit(const Host& host, int exit_code, bool started,
                              const std::string& errors) const {
    const std::string why =
        errors.empty() ? fmt::format("{} exited with code {}", program, exit_code) : errors;
    if (started) return {ExitCode::kNoPeer, "the connection was lost: " + why};
    if (lacks_program(exit_code, errors))
        return {ExitCode::kFailed,
                fmt::format(
                    "shoal is missing or too old ({}): add --install, or give its path with --remote-program",
                    why)};
    if (sudo && mentions(errors, {"sudo:"}))
        return {ExitCode::kFailed, why + ": --sudo needs a sudo that works without a password or a terminal"};
    if (program == "ssh" && mentions(errors, {"Permission denied (", "Host key verification failed"}))
        return {ExitCode::kNoPeer, why + ": ssh must be able to log in without asking a question"};
    if (was_dropped(exit_code, errors))
        return {ExitCode::kNoPeer,
                why +
                    ": after failed logins, sshd refuses an address for some minutes (PerSourcePenalties); "
                    "if a jump host limits new connections, lower --parallel"};
    if (std::error_code unknown;
        mentions(errors, {"Could not resolve"}) && std::filesystem::is_regular_file(host.name, unknown))
        return {ExitCode::kNoPeer, why + ": to read the hosts from that file, write --hosts @" + host.name};
    return {exit_code == kSshFailed ? ExitCode::kNoPeer : ExitCode::kFailed, why};
}

}  // namespace shoal::client::push
