#include "client/join/user_service.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "client/join/host_record.hpp"
#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/posix/child_process.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_lock.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/run_program.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kUnitHeader = "# Written by 'shoal fleet join'. Put your changes in a drop-in.\n";
constexpr std::size_t kMaxServiceText = 1 << 20;

/// One word of a unit's command line.
std::string unit_word(std::string_view text) {
    std::string word = "\"";
    for (const char c : text) {
        if (c == '%' || c == '$') word += c;
        if (c == '"' || c == '\\') word += '\\';
        word += c;
    }
    return word + '"';
}

ProgramResult run_briefly(std::vector<std::string> command) try {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    return run_program(std::move(command), kMaxServiceText,
                       [deadline] { return std::chrono::steady_clock::now() > deadline; });
} catch (const std::system_error& failure) {
    return {EXIT_FAILURE, {}, failure.what()};
}

std::string last_line(std::string_view text) {
    text = trimmed(text);
    return std::string(text.substr(text.rfind('\n') + 1));
}

std::string user_name() {
    return env_variable({"USER", "LOGNAME"});
}

}  // namespace

std::optional<std::string> output_of(std::vector<std::string> command) {
    ProgramResult result = run_briefly(std::move(command));
    return result.exit_code == 0 ? std::optional(std::move(result.output)) : std::nullopt;
}

void require_success(const std::vector<std::string>& command, const std::string& advice) {
    const ProgramResult result = run_briefly(command);
    if (result.exit_code == 0) return;
    const std::string why = last_line(result.errors);
    if (why.starts_with("shoal: ")) throw Error(ExitCode::kUsage, why.substr(why.find(' ') + 1), advice);
    throw Error(ExitCode::kFailed, fmt::format("{}", fmt::join(command, " ")), why.empty() ? "failed" : why,
                advice);
}

int replace_process(std::vector<std::string> command) {
    const std::vector<char*> words = pointers_to(command);
    ::execv(words[0], words.data());
    return errno;
}

bool has_system_unit(const std::string& name) {
    return fs::exists("/run/systemd/system") && output_of({"systemctl", "cat", name + ".service"});
}

void control_system_unit(std::vector<std::string> verb, const std::string& name) {
    verb.insert(verb.begin(), "systemctl");
    verb.push_back(name + ".service");
    require_success(verb, "see 'journalctl -u " + name + "'");
}

fs::path UserService::file(const char* extension) const {
    return state_ / fmt::format("{}@{}{}", name_, machine_, extension);
}

fs::path UserService::unit_file() const {
    const auto variables = fs::exists("/run/systemd/system")
                               ? output_of({"systemctl", "--user", "show-environment"})
                               : std::nullopt;
    if (!variables) return {};
    // systemd reads no profile, so XDG_CONFIG_HOME counts only if it has the variable itself.
    const fs::path ours = env_variable({"XDG_CONFIG_HOME"});
    const bool has_ours = ours.is_absolute() && std::ranges::count(split_at(*variables, '\n'),
                                                                   "XDG_CONFIG_HOME=" + ours.string()) > 0;
    return (has_ours ? ours : fs::path(env_variable({"HOME"})) / ".config") / "systemd/user" /
           (name_ + ".service");
}

std::string UserService::started_command() const {
    return text_or_nothing(file(".command"));
}

bool UserService::has_exited() const {
    return fs::exists(file(".pid")) && !is_detached();
}

std::string UserService::log_advice() const {
    if (!fs::exists(file(".pid"))) return "see 'journalctl --user -u " + name_ + "'";
    const std::string last = has_exited() ? output_of({"tail", "-n", "1", file(".log")}).value_or("") : "";
    return last.empty() ? "see " + file(".log").string() : last_line(last);
}

bool UserService::is_detached() const {
    return fs::exists(file(".pid")) && FileLock(file(".pid"), 0600).state() == FileLock::State::kBusy;
}

bool UserService::enable_linger() const {
    if (fs::is_regular_file(fs::path("/var/lib/systemd/linger") / user_name())) return true;
    if (!output_of({"loginctl", "--no-ask-password", "enable-linger"})) return false;
    write_file_atomically(file(".linger"), "", Overwrite::kYes);
    return true;
}

std::string UserService::start() const {
    make_directories(state_);
    std::string line;
    for (const std::string& word : command_) line += (line.empty() ? "" : " ") + unit_word(word);
    if (started_command() != line) {
        stop();
        write_file_atomically(file(".command"), line, Overwrite::kYes);
    }
    const fs::path unit = unit_file();
    // Without lingering, systemd would stop the unit when this login ends.
    if (!unit.empty() && enable_linger()) {
        stop_detached();
        start_unit(unit, line);
        return {};
    }
    start_detached();
    if (unit.empty())
        return name_ +
               " will not survive a reboot, because this login has no systemd: run 'shoal fleet join' again "
               "after one";
    return fmt::format(
        "{} will not survive a reboot, and perhaps not a logout: run 'sudo loginctl enable-linger {}' there, "
        "and join again",
        name_, user_name());
}

void UserService::start_unit(const fs::path& unit, const std::string& command_line) const {
    const std::string before = text_or_nothing(unit);
    if (fs::exists(unit) && !before.starts_with(kUnitHeader))
        throw Error(ExitCode::kFileSystem, unit.string(), "exists, and is not replaced",
                    "start that unit, or move it away");
    const std::string text = fmt::format(
        "{}[Unit]\nDescription={}\nStartLimitIntervalSec=0\n\n[Service]\nExecStart={}\nRestart="
        "always\nRestartSec=5\n\n"
        "[Install]\nWantedBy=default.target\n\n{}",
        kUnitHeader, name_, command_line, settings_);
    make_directories(unit.parent_path());
    if (text != before) write_file_atomically(unit, text, Overwrite::kYes);
    // systemctl would fail if another host with this home created the link at the same moment.
    const fs::path link = unit.parent_path() / "default.target.wants" / unit.filename();
    make_directories(link.parent_path());
    if (::symlink(unit.c_str(), link.c_str()) != 0 && errno != EEXIST) throw file_error(link.string(), errno);
    require_success({"systemctl", "--user", "daemon-reload"}, log_advice());
    require_success({"systemctl", "--user", "start", name_}, log_advice());
}

void UserService::start_detached() const {
    // The service inherits this lock, which therefore shows whether the recorded process still runs.
    const FileLock lock(file(".pid"), 0600);
    if (lock.state() == FileLock::State::kBusy) return;
    const FileDescriptor input(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    const FileDescriptor log(::open(file(".log").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    if (log.get() < 0) throw file_error(file(".log").string(), errno);
    std::vector<std::string> command = command_;
    const std::vector<char*> words = pointers_to(command);

    const pid_t child = ::fork();
    if (child == 0) {
        const sigset_t none{};
        ::sigprocmask(SIG_SETMASK, &none, nullptr);
        ::setsid();
        ::dup2(input.get(), STDIN_FILENO);
        ::dup2(log.get(), STDOUT_FILENO);
        ::dup2(log.get(), STDERR_FILENO);
        ::fcntl(lock.descriptor(), F_SETFD, 0);
        if (::chdir("/") == 0) ::execv(words[0], words.data());
        ::_exit(EXIT_FAILURE);
    }
    if (child < 0 || ::ftruncate(lock.descriptor(), 0) != 0 ||
        write_all(lock.descriptor(), std::to_string(child)) != 0)
        throw file_error(file(".pid").string(), errno);
}

void UserService::stop_detached() const {
    const auto pid = parse_number<pid_t>(text_or_nothing(file(".pid")));
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(90);
    if (pid > 1 && is_detached()) ::kill(*pid, SIGTERM);
    while (is_detached()) {
        if (std::chrono::steady_clock::now() > deadline)
            throw Error(ExitCode::kFailed, name_, "does not stop", log_advice());
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    fs::remove(file(".pid"));
}

void UserService::stop() const {
    stop_detached();
    if (const fs::path unit = unit_file(); !unit.empty() && text_or_nothing(unit).starts_with(kUnitHeader)) {
        require_success({"systemctl", "--user", "daemon-reload"}, log_advice());
        require_success({"systemctl", "--user", "stop", name_}, log_advice());
    }
}

void UserService::remove(bool shared) const {
    stop();
    const fs::path unit = unit_file();
    const fs::path wanted = unit.parent_path() / "default.target.wants";
    if (!shared && !unit.empty() && text_or_nothing(unit).starts_with(kUnitHeader)) {
        fs::remove(wanted / unit.filename());
        fs::remove(unit);
    }
    // Other units may have come to depend on it.
    const bool has_others =
        std::ranges::any_of(names_in(wanted), [&](const std::string& one) { return one != unit.filename(); });
    if (fs::exists(file(".linger")) && !has_others)
        output_of({"loginctl", "--no-ask-password", "disable-linger"});
    for (const char* const extension : {".command", ".linger", ".log"}) fs::remove(file(extension));
}

}  // namespace shoal::client::join
