#include "client/join/host_service.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "client/channels/follow/follow_store.hpp"
#include "common/base/digest.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

/// The exit code on a machine that only shares the home of joined hosts. It is EX_CONFIG of sysexits.h.
constexpr int kNotJoined = 78;

std::vector<std::string> daemon_command(const HostRecord& record) {
    std::vector<std::string> command{
        record.program,    "daemon",      "--config",   record.configuration(), "--fleet",
        record.fleet_file, "--state-dir", record.state, "--zone-file",          record.state + "/zone"};
    if (!record.directory.empty()) command.insert(command.end(), {"--download-dir", record.directory});
    return command;
}

std::string start_digest(const HostRecord& record) {
    return sha256_hex(fmt::format("{}\n{}\n{}", fmt::join(daemon_command(record), "\n"), record.version,
                                  text_or_nothing(record.configuration())));
}

/// A host with a new name is recognised only by its disk, which may come late.
std::optional<HostRecord> await_record(const fs::path& base) {
    constexpr std::chrono::seconds kDeviceTimeout{90};  // systemd's default
    if (auto named = HostRecord::find(base, {}); named && !daemon::backup_directory(named->state).empty())
        return named;
    std::vector<HostRecord> all = HostRecord::load_joined(base);
    const bool is_only_host = all.size() == 1 && !reports_errors_late(base);
    std::ranges::sort(all, {}, &HostRecord::state);
    const auto same_state = [](const HostRecord& one, const HostRecord& other) {
        return one.state == other.state;
    };
    all.erase(std::unique(all.begin(), all.end(), same_state), all.end());
    const auto deadline = std::chrono::steady_clock::now() + kDeviceTimeout;
    // The last host that leaves deletes this program, and a network home keeps it while it runs.
    for (; std::chrono::steady_clock::now() < deadline && fs::exists(base / "joined");
         std::this_thread::sleep_for(std::chrono::milliseconds(500))) {
        if (auto record = HostRecord::find(base, all)) return record;
        if (is_only_host) return all.front();
    }
    return std::nullopt;
}

}  // namespace

UserService host_service(const HostRecord& record) {
    // The hosts may differ in their architecture, and the first program that runs here finds the right one.
    constexpr const char* kScript =
        R"sh(for shoal in "$0/hosts/$(uname -n)/shoal" "$0"/hosts/*/shoal; do )sh"
        R"("$shoal" --version >/dev/null 2>&1 && exec "$shoal" fleet-service "$0"; done; exit 1)";
    return {"shoal",
            record.state,
            record.name,
            {"/bin/sh", "-c", kScript, record.base},
            fmt::format("[Service]\nSuccessExitStatus={0}\nRestartPreventExitStatus={0}\n", kNotJoined)};
}

bool was_started_as_recorded(const HostRecord& record) {
    return text_or_nothing(fs::path(record.state) / "started") == start_digest(record);
}

void prepare_state(const HostRecord& record) {
    if (!record.is_disk_mounted())
        throw Error(ExitCode::kFileSystem, record.mount, "the host's disk is not mounted there",
                    "mount it; if it is gone for good, join with --force");
    daemon::use_backup_directory(record.state, record.own_directory());
    const fs::path zone = fs::path(record.state) / "zone";
    if (!record.zone.empty() && text_or_nothing(zone) != record.zone)
        write_file_atomically(zone, record.zone, Overwrite::kYes);
}

void run_fleet_service(const fs::path& base) {
    const std::optional<HostRecord> record = await_record(base);
    if (!record || record->has_left) {
        log::info("this machine has not joined a fleet");
        std::_Exit(kNotJoined);
    }
    prepare_state(*record);
    try {
        if (!was_started_as_recorded(*record))
            write_file_atomically(fs::path(record->state) / "started", start_digest(*record),
                                  Overwrite::kYes);
    } catch (const Error& failure) {  // The daemon must also start on a full disk.
        log::warning("the next 'shoal fleet join' will restart the daemon", {{"why", failure.what()}});
    }
    throw file_error(record->program, replace_process(daemon_command(*record)));
}

}  // namespace shoal::client::join
