#include <unistd.h>

#include <future>
#include <iostream>

#include "client/join/host_daemon.hpp"
#include "client/join/user_service.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/remote/audit.hpp"
#include "client/remote/torrent_calls.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/machine_name.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/units.hpp"

namespace shoal::client::join {

namespace {

void send_reply(const push::Reply& reply) {
    write_all(STDOUT_FILENO, push::encode_reply(reply));
}

HostAnswer verify_host(const HostRequest& request) {
    const HostDaemon daemon(request);
    if (!daemon.find() || !daemon.is_in_fleet())
        throw Error(ExitCode::kNoPeer, "the host", "runs no daemon of this fleet for this user",
                    "start it with 'shoal fleet join', or add --sudo");
    HostAnswer answer;
    if (!request.wait) {
        remote::RpcClient client(daemon.address());
        answer.text = "checking " +
                      count_of(remote::apply_change(client, request.torrents, remote::verification()).size(),
                               "torrent");
        return answer;
    }
    auto audit =
        std::async(std::launch::async, [&] { return remote::audit({daemon.address()}, request.torrents); });
    while (audit.wait_for(std::chrono::seconds(10)) == std::future_status::timeout)
        send_reply(push::Heartbeat{});
    auto reply = audit.get().front();
    if (reply.error) throw Error(*reply.error);
    answer.audit = std::move(reply.answer.value());
    return answer;
}

/// NFS and FUSE keep a hidden name for a program while it runs, and FUSE for a moment longer.
void delete_after_exit(const std::vector<std::string>& copies) {
    std::vector<std::string> command{
        "/bin/sh", "-c",
        R"(for copy; do for try in 1 2 3 4 5 6 7 8; do rm -rf "$copy" && break; sleep 0.2; done; rmdir "${copy%/*}"; done 2>/dev/null)",
        "sh"};
    command.insert(command.end(), copies.begin(), copies.end());
    throw file_error(command.front(), replace_process(command));
}

}  // namespace

void run_fleet_agent() {
    send_reply(push::Hello{});
    std::string line;
    if (!std::getline(std::cin, line)) return;
    std::vector<std::string> unused;
    try {
        const auto request = parse_json(line).get<HostRequest>();
        const auto warn = [](const std::string& warning) { send_reply(push::Warning{warning}); };
        HostAnswer answer = request.action == "join"    ? join_host(request, warn)
                            : request.action == "leave" ? leave_host(request, warn, unused)
                                                        : verify_host(request);
        answer.machine = machine_name();
        send_reply(push::FleetResult{dump_json(nlohmann::json(answer))});
    } catch (const Error& error) {
        send_reply(push::Failed{error.code(), error.what()});
    } catch (const std::exception& failure) {
        send_reply(push::Failed{ExitCode::kFailed, failure.what()});
    }
    std::getline(std::cin, line);  // its relay serves the archive to other hosts until the origin ends
    if (!unused.empty()) delete_after_exit(unused);
}

}  // namespace shoal::client::join
