#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "client/join/host_request.hpp"
#include "client/join/user_service.hpp"
#include "common/fleet/fleet.hpp"

namespace shoal::client::join {

/// Carries out a HostRequest on this host. Both actions can be repeated after an interruption. Throws Error.
class HostSetup {
  public:
    HostSetup(HostRequest request, std::function<void(const std::string&)> warn);

    /// Returns the download directory, once a tracker has accepted the daemon's report.
    std::string join();
    void leave();

  private:
    /// What join() has set up, which it records in joined_hosts_directory().
    struct Record {
        std::string program;
        std::string directory;
    };

    [[nodiscard]] std::filesystem::path state_directory() const;
    [[nodiscard]] UserService service() const { return {"shoal", state_directory()}; }
    /// Returns whether the host has a file of this fleet. Throws if it has another one, unless that is to be
    /// replaced.
    [[nodiscard]] bool has_fleet_file() const;
    [[nodiscard]] bool is_daemon_in_fleet() const;
    /// Returns what UserService::start() returns.
    std::string start_daemon();
    /// Waits until `obstacle` returns an empty string instead of a reason, and throws nothing.
    void await(const std::function<std::string()>& obstacle) const;
    void delete_content() const;
    void report_departure(const std::string& id) const;
    void remove_files() const;

    HostRequest request_;
    std::function<void(const std::string&)> warn_;
    fleet::Fleet fleet_;
    std::filesystem::path fleet_path_;
    std::filesystem::path record_path_;
    std::optional<Record> record_;
    bool packaged_;
};

/// The command `shoal fleet-agent`.
void run_fleet_agent();

}  // namespace shoal::client::join
