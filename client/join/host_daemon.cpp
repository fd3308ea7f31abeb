#include "client/join/host_daemon.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <memory>
#include <thread>

#include "client/fleet/operator_files.hpp"
#include "client/join/host_service.hpp"
#include "client/join/installed_copy.hpp"
#include "client/remote/daemon_trust.hpp"
#include "common/base/version.hpp"
#include "common/net/daemon_sockets.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

constexpr const char* kPackagedProgram = "/usr/bin/shoal";
constexpr const char* kPackagedConfiguration = "/etc/shoal/daemon.toml";

std::string packaged_version() {
    const std::string text = output_of({kPackagedProgram, "--version"}).value_or("");
    const std::vector<std::string_view> words = split_at(text, ' ');
    return words.size() > 1 ? std::string(words[1]) : std::string(version());
}

/// Returns nothing unless the daemon answers.
std::optional<fs::path> state_directory_of(remote::RpcAddress daemon) try {
    daemon.patience = std::chrono::seconds(10);
    return remote::RpcClient(daemon)
        .call("session-get", {{"fields", {"config-dir"}}})
        .at("config-dir")
        .get<std::string>();
} catch (const Error&) {
    return std::nullopt;
}

}  // namespace

HostDaemon::HostDaemon(const HostRequest& request)
    : request_(request),
      fleet_(fleet::parse_fleet_file(request.fleet_file, "the origin's fleet file"), 1),
      packaged_(has_system_unit("shoal") &&
                (::geteuid() == 0 || output_of({"systemctl", "is-active", "shoal.service"}))),
      record_(HostRecord::for_directory(records_directory(), request.directory)) {
    if (packaged_ && ::geteuid() != 0 && request.action != "verify")
        throw Error(ExitCode::kFailed, "shoal.service",
                    "the package's daemon runs on the host, and only root can set it up", "add --sudo");
    const HostRecord fresh = record_;
    std::optional<HostRecord> found = HostRecord::find(fresh.base, {fresh});
    // Thousands of hosts may share the home, so all their records are read only as a last resort.
    if (!found && request.directory.empty())
        found = HostRecord::find(fresh.base, HostRecord::load_joined(fresh.base));
    if (!found || packaged_) return;
    record_ = std::move(*found);
    stored_ = true;
    // Containers can share a directory of a local file system.
    if (record_.name == fresh.name || !record_.is_state_in_use() || find()) return;
    record_ = fresh;
    stored_ = false;
}

HostDaemon::FleetFile HostDaemon::fleet_file() const {
    if (!fs::exists(record_.fleet_file)) return FleetFile::kMissing;
    return fleet_.has_mark(fleet::Fleet(fleet::read_fleet_file(record_.fleet_file), 0).mark())
               ? FleetFile::kOurs
               : FleetFile::kOther;
}

bool HostDaemon::is_fleet_file_original() const {
    return fs::exists(fs::symlink_status(OperatorFiles(record_.fleet_file).directory));
}

void HostDaemon::write_fleet_file() const {
    const fs::path path = record_.fleet_file;
    make_directories(path.parent_path());
    // The package's service reads it through its group, as soon as it is there.
    const mode_t mode = packaged_ ? 0640 : 0600;
    const std::shared_ptr<void> restore(nullptr, [mask = ::umask(S_IRWXO)](void*) { ::umask(mask); });
    if (text_or_nothing(path) != request_.fleet_file)
        write_file_atomically(path, request_.fleet_file, Overwrite::kYes, mode);
    else if (packaged_)
        change_mode(path, mode);
}

void HostDaemon::check_before_start() const {
    if (const std::string theirs = packaged_ ? packaged_version() : ""; packaged_ && is_too_old(theirs))
        throw Error(ExitCode::kFailed, "the package shoal " + theirs, "is too old",
                    "upgrade it with apt, and run this command again");
    // The package's options may name credentials that only its service has.
    if (packaged_) return;
    const fs::path configuration = record_.configuration();
    if (const std::string text = text_or_nothing(configuration); text.empty() || text == kEmptyConfiguration)
        return;
    require_success({own_program(), "daemon", "--config", configuration, "--fleet", "none", "--check-config"},
                    "");
}

void HostDaemon::start(const WarnOrigin& warn) {
    packaged_ ? start_packaged() : start_own(warn);
    await([this] { return find() ? "" : "the daemon does not start"; });
}

void HostDaemon::start_packaged() const {
    control_system_unit({"enable", "--now"}, "shoal");
    if (!runs_installed_package()) control_system_unit({"restart"}, "shoal");
}

bool HostDaemon::runs_installed_package() const try {
    const std::time_t started =
        std::time(nullptr) - call("session-stats").at("current-stats").at("secondsActive").get<std::time_t>();
    struct stat configuration {};
    return call("session-get").at("shoal-version") == packaged_version() &&
           (::stat(kPackagedConfiguration, &configuration) != 0 || configuration.st_ctime <= started);
} catch (const Error&) {
    return false;  // It is too old, or it is stopping because of its new fleet file.
}

void HostDaemon::start_own(const WarnOrigin& warn) {
    const auto require_unused_state = [this] {
        if (record_.is_state_in_use())
            throw Error(ExitCode::kFileSystem, record_.state, "another daemon uses it",
                        "stop that one, or name a directory on the host's own disk with --dir");
    };
    if (request_.force && !record_.is_disk_mounted()) record_.mount.clear();
    if (record_.is_disk_mounted()) {
        make_directories(record_.state);
        if (!stored_ && !request_.force && reports_errors_late(record_.state))
            throw Error(ExitCode::kFileSystem, record_.state, "is not on a local file system",
                        "name a directory on the host's own disk with --dir");
        record_.mount = mount_point_of(record_.state);
    }
    if (!is_joined()) require_unused_state();
    record_.has_left = false;
    record_.program = own_program();
    record_.version = version();
    if (!request_.zone.empty()) record_.zone = request_.zone;
    prepare_state(record_);
    make_directories(record_.base);
    if (!fs::exists(record_.configuration()))
        write_file_atomically(record_.configuration(), kEmptyConfiguration, Overwrite::kYes);
    record_.save();
    stored_ = true;

    const UserService service = host_service(record_);
    if (!was_started_as_recorded(record_)) {
        service.stop();
        require_unused_state();
    }
    if (const std::string warning = service.start(); !warning.empty()) warn(warning);
}

std::optional<remote::RpcAddress> HostDaemon::find() const {
    for (const DaemonSocket& socket : find_daemon_sockets()) {
        const bool is_own = socket.user == ::geteuid();
        const bool is_service = !is_own && socket.user != 0 && remote::is_trusted_user(socket.user);
        const bool may_be_it = packaged_ ? is_service
                               : is_joined()
                                   ? is_own
                                   : socket.is_default && (is_own || (is_service && ::geteuid() == 0));
        if (!may_be_it) continue;
        const remote::RpcAddress daemon = remote::parse_rpc_address("unix:" + socket.name);
        const auto state = state_directory_of(daemon);
        if (std::error_code missing;
            state && (!is_joined() || fs::equivalent(*state, record_.state, missing)))
            return daemon;
    }
    return std::nullopt;
}

remote::RpcAddress HostDaemon::address() const {
    if (auto daemon = find()) return std::move(*daemon);
    throw Error(ExitCode::kNoPeer, "the daemon", "does not answer");
}

nlohmann::json HostDaemon::call(const std::string& method, const nlohmann::json& arguments) const {
    return remote::RpcClient(address()).call(method, arguments);
}

bool HostDaemon::is_in_fleet() const {
    const auto theirs = call("session-get").at("shoal-fleet").get<std::vector<std::string>>();
    return std::ranges::find_first_of(theirs, fleet_.fingerprints()) != theirs.end();
}

void HostDaemon::await(const std::function<std::string()>& obstacle) const {
    using std::chrono::milliseconds;
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    for (milliseconds pause{5};; pause = std::min(pause + pause / 2, milliseconds(200))) {
        std::string why;
        try {
            why = obstacle();
        } catch (const Error& failure) {
            why = failure.what();
        }
        if (why.empty()) return;
        const bool has_exited = is_joined() && host_service(record_).has_exited();
        if (has_exited || std::chrono::steady_clock::now() > deadline)
            throw Error(ExitCode::kNoPeer, why,
                        find()        ? ""
                        : is_joined() ? host_service(record_).log_advice()
                        : packaged_   ? "see 'journalctl -u shoal'"
                                      : "");
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace shoal::client::join
