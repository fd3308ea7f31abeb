#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::client::join {

/// Returns whether the program exists and exits with 0 within two minutes. Its output is discarded.
bool succeeds(std::vector<std::string> command);

/// Returns whether systemd runs, and has this unit of a package.
bool has_system_unit(const std::string& name);
/// Enables and starts that unit. Throws Error.
void start_system_unit(const std::string& name);

/// A program that keeps running for this user: as a systemd user unit where that survives a logout, and
/// otherwise as a detached process. Its functions throw Error.
class UserService {
  public:
    /// @param state  a directory of this machine, for the log and the process id
    UserService(std::string name, std::filesystem::path state)
        : name_(std::move(name)), state_(std::move(state)) {}

    /// Starts the command, or restarts the service if it runs another one.
    /// @return why it will not survive a reboot, and what to do; empty if it will
    std::string start(const std::vector<std::string>& command) const;
    /// Stops the service, and deletes what start() has created.
    /// @param shared  other hosts use the same home, and so the same unit
    void remove(bool shared) const;

    /// Whether it runs, and not as a unit.
    [[nodiscard]] bool is_detached() const;
    /// Where to find out why it has failed.
    [[nodiscard]] std::string log_advice() const;

  private:
    [[nodiscard]] std::filesystem::path file(const char* extension) const;
    [[nodiscard]] std::filesystem::path unit_file() const;
    [[nodiscard]] bool enable_linger() const;
    void start_unit(const std::string& command_line, bool restart) const;
    void start_detached(std::vector<std::string> command) const;
    void stop_detached() const;

    std::string name_;
    std::filesystem::path state_;
};

}  // namespace shoal::client::join
