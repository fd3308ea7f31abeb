#include <unistd.h>

#include <algorithm>

#include <fmt/format.h>

#include "client/channels/follow/follow_store.hpp"
#include "client/channels/publish/follow_request.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/join/command_script.hpp"
#include "client/join/host_daemon.hpp"
#include "client/join/host_service.hpp"
#include "client/join/installed_copy.hpp"
#include "client/remote/mirror_calls.hpp"
#include "client/remote/torrent_calls.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/machine_name.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

/// Returns whether only directories were there.
bool remove_empty_tree(const fs::path& directory) {
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory, error))
        if (!entry.is_symlink() && entry.is_directory()) remove_empty_tree(entry);
    return ::rmdir(directory.c_str()) == 0 || errno == ENOENT;
}

/// Only the daemon knows what it has created.
void delete_content(const HostDaemon& host) {
    remote::RpcClient daemon(host.address());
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

/// Ends what the daemon follows, and returns the host's id and directory.
HostAnswer empty_daemon(const HostRequest& request, HostDaemon& daemon) {
    const HostRecord& record = daemon.record();
    HostAnswer answer;
    if (request.delete_content && !daemon.find()) {
        daemon.check_before_start();
        daemon.write_fleet_file();
        daemon.start([](const std::string&) {});
    }
    if (!daemon.find()) {
        answer.directory = record.directory.empty() ? record.state + "/downloads" : record.directory;
        if (fs::exists(record.state)) answer.id = daemon::FollowStore(record.state).host_id(record.name);
        return answer;
    }
    answer.id = daemon.call("host-get").at("id");
    answer.directory = daemon.call("session-get").at("download-dir");
    const nlohmann::json followed = daemon.call("channel-get");
    for (const nlohmann::json& channel : followed.at("channels"))
        daemon.call("channel-unfollow", {{"name", channel.at("name")}});
    if (request.delete_content) delete_content(daemon);
    // The daemon keeps no record of a channel that has had no release.
    for (const nlohmann::json& channel : followed.at("channels"))
        ::rmdir(channel.at("folder").get<std::string>().c_str());
    return answer;
}

void stop_daemon(const HostDaemon& daemon) {
    if (daemon.is_packaged()) control_system_unit({"disable", "--now"}, "shoal");
    if (daemon.is_joined()) host_service(daemon.record()).stop();
    // Without its fleet file, it could not start again.
    if (daemon.find() || (daemon.is_joined() && daemon.record().is_state_in_use()))
        throw Error(ExitCode::kFailed, "its daemon", "was started in another way",
                    "stop it, and run this command again");
}

void delete_state(const HostRecord& record) {
    for (const std::string& name : names_in(record.state))
        if (name != "downloads") delete_recursively(fs::path(record.state) / name);
    remove_empty_tree(record.state);
    ::rmdir(record.directory.c_str());
}

/// Removes what all hosts with this home have used, and returns the installed copies.
std::vector<std::string> remove_shared_files(const HostDaemon& daemon) {
    const HostRecord& record = daemon.record();
    const fs::path fleet_file = record.fleet_file;
    if (!daemon.is_fleet_file_original() && !(daemon.is_packaged() && has_system_unit("shoal-tracker")))
        fs::remove(fleet_file);
    const std::string options = text_or_nothing(record.configuration());
    if (std::ranges::all_of(split_at(options, '\n'), [](std::string_view line) {
            return line.empty() || line == "[daemon]" || line.starts_with("# Options of 'shoal daemon");
        }))
        fs::remove(record.configuration());
    remove_command_script();
    remove_empty_tree(record.base / "hosts");
    ::rmdir(record.base.c_str());
    if (!daemon.is_packaged()) ::rmdir(fleet_file.parent_path().c_str());
    std::vector<std::string> unused;
    for (const InstalledCopy& copy : installed_copies())
        if (!copy.is_running || copy.path / "bin/shoal" == own_program()) unused.push_back(copy.path);
    return unused;
}

}  // namespace

HostAnswer leave_host(const HostRequest& request, const WarnOrigin& warn, std::vector<std::string>& unused) {
    HostDaemon daemon(request);
    const HostDaemon::FleetFile file = daemon.fleet_file();
    if (file == HostDaemon::FleetFile::kOther)
        throw Error(ExitCode::kRefused, daemon.record().fleet_file, "belongs to another fleet",
                    "leave this host out");
    // Version 0.6.0 kept no record of a host that had left, but marked its state.
    const bool has_state = daemon.has_record() || fs::exists(daemon.record().state + "/left");
    const bool is_member = daemon.is_packaged()
                               ? file == HostDaemon::FleetFile::kOurs || request.delete_content
                           : daemon.is_foreign() ? daemon.is_in_fleet()
                                                 : has_state;
    if (has_state && daemon.is_foreign() && !is_member && request.delete_content)
        throw Error(ExitCode::kFailed, "a daemon outside this fleet", "is running",
                    "stop it, and run this command again");
    HostAnswer answer;
    answer.text = "nothing of this user to remove";
    if (is_member) {
        answer = empty_daemon(request, daemon);
        stop_daemon(daemon);
        for (const std::string& tracker : daemon.fleet().file().trackers) {
            try {
                if (!answer.id.empty()) forget_host(tracker, daemon.fleet(), answer.id);
            } catch (const Error& failure) {
                warn(fmt::format("a tracker may still list the host: {}", failure.what()));
            }
        }
    }
    HostRecord record = daemon.record();
    const bool was_joined = daemon.is_joined();
    record.has_left = true;
    if (was_joined) record.save();
    const bool is_last = remove_empty_tree(record.base / "joined");
    if (was_joined) host_service(record).remove(!is_last);
    if (was_joined && request.delete_content) {
        delete_state(record);
        record.remove();
    }
    if (is_last) unused = remove_shared_files(daemon);

    if (is_member)
        answer.text =
            !request.delete_content ? "left, and keeps its content in " + answer.directory
            : names_in(answer.directory).empty()
                ? "left, and has deleted its content"
                : "left, and has deleted its content, but not the other files in " + answer.directory;
    if (is_member && fs::exists(record.fleet_file))
        answer.text +=
            fmt::format("; {} stays, because other hosts or the tracker use it", record.fleet_file);
    return answer;
}

}  // namespace shoal::client::join
