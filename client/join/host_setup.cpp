#include "client/join/host_setup.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <thread>

#include <fmt/format.h>

#include "client/channels/publish/follow_request.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/fleet/operator_files.hpp"
#include "client/join/installed_copy.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/torrent_calls.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/user_directories.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;
using nlohmann::json;

constexpr std::size_t kMaxSetupFile = 1 << 20;
constexpr std::string_view kEmptyConfiguration =
    "# Options of 'shoal daemon --help-all'. Restart the daemon after a change.\n[daemon]\n";

json call_daemon(const std::string& method, const json& arguments = json::object()) {
    return remote::RpcClient(remote::RpcAddress()).call(method, arguments);
}

bool daemon_answers() try {
    call_daemon("session-stats");
    return true;
} catch (const Error& failure) {
    // A service that does not obey this user can run beside the user's own daemon.
    if (failure.code() != ExitCode::kNoPeer && failure.error_number() != EPERM) throw;
    return false;
}

bool have_common_element(const std::vector<std::string>& one, const std::vector<std::string>& other) {
    return std::ranges::find_first_of(one, other) != one.end();
}

fs::path configuration_path() {
    return joined_hosts_directory().parent_path() / "daemon.toml";
}

fs::path program_link() {
    return user_directory("XDG_BIN_HOME", ".local/bin") / "shoal";
}

void remove_program_link() {
    std::error_code error;
    const fs::path copy = fs::read_symlink(program_link(), error).parent_path().parent_path();
    if (fs::equivalent(copy.parent_path(), install_directory(), error)) fs::remove(program_link());
}

/// Returns whether only directories were there.
bool remove_empty_tree(const fs::path& directory) {
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory, error))
        if (!entry.is_symlink() && entry.is_directory()) remove_empty_tree(entry);
    return ::rmdir(directory.c_str()) == 0 || errno == ENOENT;
}

}  // namespace

HostSetup::HostSetup(HostRequest request, std::function<void(const std::string&)> warn)
    : request_(std::move(request)),
      warn_(std::move(warn)),
      fleet_(fleet::parse_fleet_file(request_.fleet_file, "the origin's fleet file"), 1),
      fleet_path_(fleet::writable_fleet_path()),
      record_path_(joined_hosts_directory() / machine_name()),
      packaged_(has_system_unit("shoal") &&
                (::geteuid() == 0 || succeeds({"systemctl", "is-active", "shoal.service"}))) {
    if (packaged_ && ::geteuid() != 0)
        throw Error(ExitCode::kFailed, "shoal.service",
                    "the package's daemon runs on the host, and only root can set it up", "add --sudo");
    if (!fs::exists(record_path_)) return;
    const json record = parse_json(read_file(record_path_, kMaxSetupFile));
    if (record.at("format") != 1)
        throw Error(ExitCode::kRefused, record_path_.string(), "was written by a newer shoal",
                    "use that version");
    record_ = {record.at("program"), record.at("directory")};
}

fs::path HostSetup::state_directory() const {
    const fs::path directory = record_ ? record_->directory : request_.directory;
    return directory.empty() ? user_directory("XDG_STATE_HOME", ".local/state") / "shoal"
                             : directory / ".shoal-state";
}

bool HostSetup::has_fleet_file() const {
    if (!fs::exists(fleet_path_)) return false;
    // Nobody could restore the file of an operator.
    const bool is_original = fs::exists(OperatorFiles(fleet_path_).directory);
    if (request_.force && !is_original) return true;
    if (fleet_.has_mark(fleet::Fleet(fleet::read_fleet_file(fleet_path_), 0).mark())) return true;
    throw Error(ExitCode::kRefused, fleet_path_.string(), "belongs to another fleet",
                request_.leave || is_original ? "leave this host out" : "add --force to replace it");
}

bool HostSetup::is_daemon_in_fleet() const {
    return have_common_element(call_daemon("session-get").value("shoal-fleet", std::vector<std::string>()),
                               fleet_.fingerprints());
}

void HostSetup::await(const std::function<std::string()>& obstacle) const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
        std::string why;
        try {
            why = obstacle();
        } catch (const remote::Refusal&) {
            throw Error(ExitCode::kFailed, "the daemon on the host", "is too old", "upgrade and restart it");
        } catch (const Error& failure) {
            why = failure.what() + (record_ ? "; " + service().log_advice() : "");
        }
        if (why.empty()) return;
        if (std::chrono::steady_clock::now() > deadline) throw Error(ExitCode::kNoPeer, why, "");
    }
}

std::string HostSetup::start_daemon() {
    if (packaged_) start_system_unit("shoal");
    if (packaged_ || (!record_ && daemon_answers())) {
        if (!request_.directory.empty() || !request_.zone.empty())
            warn_("its daemon has a configuration of its own: set the directory and the zone there");
        return packaged_ ? ""
                         : "its daemon was started in another way, so it is neither upgraded nor started "
                           "after a reboot";
    }
    const fs::path state = state_directory();
    make_directories(state);
    if (!record_ && reports_errors_late(state))
        throw Error(ExitCode::kFileSystem, state.string(), "is on a network file system",
                    "name a directory on the host's own disk with --dir");
    record_ = {own_program(), record_ ? record_->directory : request_.directory};
    make_directories(record_path_.parent_path());
    write_file_atomically(
        record_path_,
        dump_json(json{{"format", 1}, {"program", record_->program}, {"directory", record_->directory}}),
        Overwrite::kYes);
    if (!fs::exists(configuration_path()))
        write_file_atomically(configuration_path(), kEmptyConfiguration, Overwrite::kYes);
    if (!request_.zone.empty()) write_file_atomically(state / "zone", request_.zone, Overwrite::kYes);

    std::vector<std::string> command{record_->program, "daemon",      "--config",    configuration_path(),
                                     "--fleet",        fleet_path_,   "--state-dir", state,
                                     "--zone-file",    state / "zone"};
    if (!record_->directory.empty()) command.insert(command.end(), {"--download-dir", record_->directory});
    return service().start(command);
}

std::string HostSetup::join() {
    if (record_ && !request_.directory.empty() && request_.directory != record_->directory)
        throw Error(ExitCode::kUsage, "--dir", "the host has joined with another directory",
                    "run 'shoal fleet leave' for it first");
    if (!has_fleet_file() || read_file(fleet_path_, kMaxSetupFile) != request_.fleet_file) {
        make_directories(fleet_path_.parent_path());
        write_file_atomically(fleet_path_, request_.fleet_file, Overwrite::kYes, 0600);
    }
    if (packaged_) change_mode(fleet_path_, 0640);  // the service reads it through its group
    if (const std::string warning = start_daemon(); !warning.empty()) warn_(warning);
    if (record_ && runs_installed_copy()) {
        remove_program_link();
        std::error_code taken;
        fs::create_directories(program_link().parent_path(), taken);
        fs::create_symlink(own_program(), program_link(), taken);
    }
    await([this]() -> std::string {
        if (!is_daemon_in_fleet()) return "a daemon outside this fleet is running: stop it, and join again";
        const std::string failure = call_daemon("host-get").at("reportFailure");
        return failure.empty() ? "" : "the tracker has not heard from the host: " + failure;
    });
    FollowOptions follow;
    follow.fleet = FleetAccess(fleet_path_);
    for (const std::string& channel : request_.channels) {
        const json followed = call_daemon("channel-get").at("channels");
        follow.channel = channel;
        // Following a channel again would retry a release that the host has rejected.
        if (std::ranges::none_of(followed, [&](const json& one) { return one.at("name") == channel; }))
            follow_channel(follow);
    }
    return call_daemon("session-get").at("download-dir");
}

void HostSetup::leave() {
    const bool was_member = has_fleet_file();
    // Only the daemon knows what it has created, also after an earlier leave that kept the content.
    const bool has_content = request_.delete_content && fs::exists(state_directory() / "left");
    if (!was_member && !has_content) return remove_files();
    if (!was_member) {
        make_directories(fleet_path_.parent_path());
        write_file_atomically(fleet_path_, request_.fleet_file, Overwrite::kNo, 0600);
    }
    if (!daemon_answers() && !record_ && !packaged_ && !has_content) return remove_files();
    if (!daemon_answers()) start_daemon();
    await([] { return daemon_answers() ? "" : "the daemon does not start"; });
    if (!record_ && !packaged_ && !is_daemon_in_fleet()) return remove_files();

    const std::string id = call_daemon("host-get").at("id");
    const json followed = call_daemon("channel-get").at("channels");
    for (const json& channel : followed) call_daemon("channel-unfollow", {{"name", channel.at("name")}});
    if (request_.delete_content) delete_content();
    if (packaged_ && !succeeds({"systemctl", "disable", "--now", "shoal.service"}))
        throw Error(ExitCode::kFailed, "shoal.service", "cannot be stopped", "see 'journalctl -u shoal'");
    if (record_) service().remove(std::distance(fs::directory_iterator(record_path_.parent_path()), {}) > 1);
    // Without its fleet file, it would serve anyone after its next start.
    if (daemon_answers())
        throw Error(ExitCode::kFailed, "its daemon", "was started in another way",
                    "stop it, and run this command again");
    report_departure(id);
    remove_files();
}

void HostSetup::delete_content() const {
    remote::RpcClient daemon{remote::RpcAddress()};
    delete_unfollowed(daemon, "");
    // Other torrents may be files of the user, which the daemon only serves.
    remote::Rows downloads = remote::find_torrents(daemon, {});
    std::erase_if(downloads, [](const remote::TorrentRow& row) {
        return row.downloaded == 0 && remote::is_complete(row);
    });
    remote::change_torrents(daemon, downloads, remote::removal(true));
    try {
        remote::remove_blobs(daemon, {});
    } catch (const remote::Refusal&) {  // it has no mirror
    }
}

void HostSetup::report_departure(const std::string& id) const {
    for (const std::string& tracker : fleet_.file().trackers) {
        try {
            fetch::HttpRequest request =
                fetch::TrackerApi{tracker, {}, fleet_.api_token(), std::chrono::seconds(10)}.request("POST",
                                                                                                     "hosts");
            request.body = dump_json(json{{"host", id}, {"left", true}});
            fetch::get_text(request, kMaxSetupFile);
        } catch (const Error& failure) {
            warn_(fmt::format("a tracker may still list the host: {}", failure.what()));
        }
    }
}

void HostSetup::remove_files() const {
    if (const fs::path state = state_directory(); record_ && fs::exists(state)) {
        write_file_atomically(state / "left", "", Overwrite::kYes);
        if (request_.delete_content) {
            for (const fs::directory_entry& entry : fs::directory_iterator(state))
                if (entry.path().filename() != "downloads") delete_recursively(entry);
            if (!remove_empty_tree(state))
                warn_(state.string() + " has files that shoal has not downloaded, and is kept");
            ::rmdir(record_->directory.c_str());
        }
    }
    fs::remove(record_path_);
    if (!remove_empty_tree(record_path_.parent_path())) return;  // other hosts share this home
    if (!fs::exists(OperatorFiles(fleet_path_).directory) && !(packaged_ && has_system_unit("shoal-tracker")))
        fs::remove(fleet_path_);
    // Version 0.6.0 wrote only the first line.
    if (fs::exists(configuration_path()) &&
        kEmptyConfiguration.starts_with(read_file(configuration_path(), kMaxSetupFile)))
        fs::remove(configuration_path());
    remove_program_link();
    for (const InstalledCopy& copy : installed_copies()) {
        if (copy.is_running && copy.path / "bin/shoal" != own_program()) continue;
        delete_recursively(copy.path);
        ::rmdir(copy.path.parent_path().c_str());
    }
    ::rmdir(configuration_path().parent_path().c_str());
    if (!packaged_) ::rmdir(fleet_path_.parent_path().c_str());
}

void run_fleet_agent() {
    const auto send = [](const push::Reply& reply) { write_all(STDOUT_FILENO, push::encode_reply(reply)); };
    send(push::Hello{});
    std::string line;
    if (!std::getline(std::cin, line)) return;
    try {
        const auto request = parse_json(line).get<HostRequest>();
        HostSetup setup(request, [&](const std::string& warning) { send(push::Warning{warning}); });
        push::Done done;
        if (request.leave)
            setup.leave();
        else
            done.path = setup.join();
        send(done);
    } catch (const Error& error) {
        send(push::Failed{error.code(), error.what()});
    } catch (const std::exception& failure) {
        send(push::Failed{ExitCode::kFailed, failure.what()});
    }
    std::getline(std::cin, line);  // its relay serves the archive to other hosts until the origin ends
}

}  // namespace shoal::client::join
