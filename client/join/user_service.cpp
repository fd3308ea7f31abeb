#include "client/join/user_service.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_lock.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/run_program.hpp"
#include "common/posix/user_directories.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kUnitHeader = "# Written by 'shoal fleet join'. Put your changes in a drop-in.\n";
constexpr std::size_t kMaxServiceText = 1 << 20;

std::string text_or_nothing(const fs::path& path) {
    return fs::exists(path) ? read_file(path, kMaxServiceText) : "";
}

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

void require_success(const std::vector<std::string>& command, const std::string& advice) {
    if (!succeeds(command))
        throw Error(ExitCode::kFailed, fmt::format("{}", fmt::join(command, " ")), "failed", advice);
}

std::string user_name() {
    return env_variable({"USER", "LOGNAME"});
}

}  // namespace

bool succeeds(std::vector<std::string> command) try {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    return run_program(std::move(command), kMaxServiceText, [deadline] {
               return std::chrono::steady_clock::now() > deadline;
           }).exit_code == 0;
} catch (const std::system_error&) {
    return false;
}

bool has_system_unit(const std::string& name) {
    return fs::exists("/run/systemd/system") && succeeds({"systemctl", "cat", name + ".service"});
}

void start_system_unit(const std::string& name) {
    require_success({"systemctl", "enable", "--now", name + ".service"}, "see 'journalctl -u " + name + "'");
}

fs::path UserService::file(const char* extension) const {
    return state_ / fmt::format("{}@{}{}", name_, machine_name(), extension);
}

fs::path UserService::unit_file() const {
    return user_directory("XDG_CONFIG_HOME", ".config") / "systemd/user" / (name_ + ".service");
}

std::string UserService::log_advice() const {
    return fs::exists(file(".pid")) ? "see " + file(".log").string()
                                    : "see 'journalctl --user -u " + name_ + "'";
}

bool UserService::is_detached() const {
    return fs::exists(file(".pid")) && FileLock(file(".pid"), 0600).state() == FileLock::State::kBusy;
}

bool UserService::enable_linger() const {
    if (fs::is_regular_file(fs::path("/var/lib/systemd/linger") / user_name())) return true;
    if (!succeeds({"loginctl", "--no-ask-password", "enable-linger"})) return false;
    write_file_atomically(file(".linger"), "", Overwrite::kYes);
    return true;
}

std::string UserService::start(const std::vector<std::string>& command) const {
    make_directories(state_);
    std::string line;
    for (const std::string& word : command) line += (line.empty() ? "" : " ") + unit_word(word);
    const bool has_changed = text_or_nothing(file(".command")) != line;
    const bool has_systemd =
        fs::exists("/run/systemd/system") && succeeds({"systemctl", "--user", "show-environment"});
    // Without lingering, systemd would stop the unit when this login ends.
    const bool uses_unit = has_systemd && enable_linger();
    if (has_changed || uses_unit) stop_detached();
    write_file_atomically(file(".command"), line, Overwrite::kYes);
    if (uses_unit) {
        start_unit(line, has_changed);
        return {};
    }
    start_detached(command);
    if (!has_systemd)
        return name_ +
               " will not survive a reboot, because this login has no systemd: run 'shoal fleet join' again "
               "after one";
    return fmt::format(
        "{} will not survive a reboot, and perhaps not a logout: run 'sudo loginctl enable-linger {}' there, "
        "and join again",
        name_, user_name());
}

void UserService::start_unit(const std::string& command_line, bool restart) const {
    if (fs::exists(unit_file()) && !text_or_nothing(unit_file()).starts_with(kUnitHeader))
        throw Error(ExitCode::kFileSystem, unit_file().string(), "exists, and is not replaced",
                    "start that unit, or move it away");
    make_directories(unit_file().parent_path());
    // The condition keeps other machines with the same home from starting it.
    write_file_atomically(
        unit_file(),
        fmt::format(
            "{0}[Unit]\nDescription={1}\nConditionPathExists={2}/{1}@%H.command\n\n"
            "[Service]\nExecStart={3}\nRestart=always\nRestartSec=5\n\n[Install]\nWantedBy=default.target\n",
            kUnitHeader, name_, state_.string(), command_line),
        Overwrite::kYes);
    require_success({"systemctl", "--user", "daemon-reload"}, log_advice());
    require_success({"systemctl", "--user", "enable", name_}, log_advice());
    require_success({"systemctl", "--user", restart ? "restart" : "start", name_}, log_advice());
}

void UserService::start_detached(std::vector<std::string> command) const {
    // The service inherits this lock, which therefore shows whether the recorded process still runs.
    const FileLock lock(file(".pid"), 0600);
    if (lock.state() == FileLock::State::kBusy) return;
    const FileDescriptor input(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    const FileDescriptor log(::open(file(".log").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    if (log.get() < 0) throw file_error(file(".log").string(), errno);
    std::vector<char*> words;
    for (std::string& word : command) words.push_back(word.data());
    words.push_back(nullptr);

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

void UserService::remove(bool shared) const {
    stop_detached();
    const fs::path units = unit_file().parent_path();
    if (text_or_nothing(unit_file()).starts_with(kUnitHeader)) {
        require_success({"systemctl", "--user", "stop", name_}, log_advice());
        if (!shared) {
            require_success({"systemctl", "--user", "disable", name_}, log_advice());
            fs::remove(unit_file());
        }
    }
    // Other units may have come to depend on it.
    std::error_code error;
    const bool has_others = !fs::is_empty(units / "default.target.wants", error) && !error;
    if (fs::exists(file(".linger")) && !has_others)
        succeeds({"loginctl", "--no-ask-password", "disable-linger"});
    for (const char* const extension : {".command", ".linger", ".log"}) fs::remove(file(extension));
}

}  // namespace shoal::client::join
