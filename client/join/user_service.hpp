#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace shoal::client::join {

/// Returns the output of a program, or nothing unless it exists and exits with 0 within two minutes.
std::optional<std::string> output_of(std::vector<std::string> command);
/// Throws Error, with the program's own message, unless it succeeds.
void require_success(const std::vector<std::string>& command, const std::string& advice);
/// Calls execv(3), and returns errno.
int replace_process(std::vector<std::string> command);

/// Returns whether systemd runs, and has this unit of a package.
bool has_system_unit(const std::string& name);
/// Runs `systemctl VERB... NAME.service`. Throws Error.
void control_system_unit(std::vector<std::string> verb, const std::string& name);

/// A program that keeps running for this user: as a systemd user unit where that survives a logout, and
/// otherwise as a detached process. Its functions throw Error.
class UserService {
  public:
    /// @param state     a directory for the log and the process id
    /// @param machine   tells the files there from those of other machines
    /// @param settings  further sections of the unit
    UserService(std::string name, std::filesystem::path state, std::string machine,
                std::vector<std::string> command = {}, std::string settings = {})
        : name_(std::move(name)),
          state_(std::move(state)),
          machine_(std::move(machine)),
          command_(std::move(command)),
          settings_(std::move(settings)) {}

    /// Starts the command unless it runs, and stops any earlier command first.
    /// @return why it will not survive a reboot, and what to do; empty if it will
    [[nodiscard]] std::string start() const;
    void stop() const;
    /// Stops the service, and deletes what start() has created.
    /// @param shared  other hosts use the same home, and so the same unit
    void remove(bool shared) const;

    /// The command line of the last start(); empty if there was none.
    [[nodiscard]] std::string started_command() const;
    /// Whether it was started as a detached process, and has ended.
    [[nodiscard]] bool has_exited() const;
    /// Its last message, or where to find out why it has failed.
    [[nodiscard]] std::string log_advice() const;

  private:
    [[nodiscard]] std::filesystem::path file(const char* extension) const;
    /// Returns an empty path if this login has no systemd.
    [[nodiscard]] std::filesystem::path unit_file() const;
    [[nodiscard]] bool is_detached() const;
    [[nodiscard]] bool enable_linger() const;
    void start_unit(const std::filesystem::path& unit, const std::string& command_line) const;
    void start_detached() const;
    void stop_detached() const;

    std::string name_;
    std::filesystem::path state_;
    std::string machine_;
    std::vector<std::string> command_;
    std::string settings_;
};

}  // namespace shoal::client::join
