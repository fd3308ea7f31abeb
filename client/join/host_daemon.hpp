#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "client/join/host_record.hpp"
#include "client/join/host_request.hpp"
#include "client/remote/rpc_client.hpp"
#include "common/fleet/fleet.hpp"

namespace shoal::client::join {

/// The daemon that a HostRequest concerns: that of the package, that of this user's HostRecord, or one that
/// this user has started in another way. It never talks to any other. Its functions throw Error.
class HostDaemon {
  public:
    explicit HostDaemon(const HostRequest& request);

    [[nodiscard]] const fleet::Fleet& fleet() const { return fleet_; }
    [[nodiscard]] bool is_packaged() const { return packaged_; }
    /// Whether it runs, and neither the package nor `fleet join` has started it.
    [[nodiscard]] bool is_foreign() const { return !packaged_ && !is_joined() && find(); }
    [[nodiscard]] bool is_joined() const { return stored_ && !record_.has_left; }
    [[nodiscard]] bool has_record() const { return stored_; }
    /// The stored one, or the one that start() would store.
    [[nodiscard]] const HostRecord& record() const { return record_; }
    void use_record(HostRecord record) { record_ = std::move(record); }

    enum class FleetFile { kMissing, kOurs, kOther };
    [[nodiscard]] FleetFile fleet_file() const;
    /// Whether it lies beside an operator's files, so that nobody could restore it.
    [[nodiscard]] bool is_fleet_file_original() const;
    void write_fleet_file() const;

    /// Throws if the package is too old, or the configuration has an error. It changes nothing.
    void check_before_start() const;
    /// Starts it, or restarts it if it runs another program or configuration, and waits until it answers.
    void start(const WarnOrigin& warn);

    /// Returns nothing unless it answers.
    [[nodiscard]] std::optional<remote::RpcAddress> find() const;
    [[nodiscard]] remote::RpcAddress address() const;
    nlohmann::json call(const std::string& method,
                        const nlohmann::json& arguments = nlohmann::json::object()) const;
    [[nodiscard]] bool is_in_fleet() const;
    /// Waits until `obstacle` returns an empty string instead of a reason, and throws nothing.
    void await(const std::function<std::string()>& obstacle) const;

  private:
    void start_packaged() const;
    /// Whether the running daemon has the version and the configuration that are installed.
    [[nodiscard]] bool runs_installed_package() const;
    void start_own(const WarnOrigin& warn);

    const HostRequest& request_;
    fleet::Fleet fleet_;
    bool packaged_;
    HostRecord record_;
    bool stored_ = false;
};

/// What `fleet join` writes as daemon.toml.
inline constexpr std::string_view kEmptyConfiguration =
    "# Options of 'shoal daemon --help-all'. 'shoal fleet join' applies a change.\n[daemon]\n";

}  // namespace shoal::client::join
