#include "client/commands/fleet_join.hpp"

#include <map>
#include <set>

#include "channel/channel_name.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/join/host_agents.hpp"
#include "client/join/host_setup.hpp"
#include "client/join/installed_copy.hpp"
#include "client/join/local_tracker.hpp"
#include "client/output/print.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace {

/// Starts the tracker and creates the channels, where that is necessary.
void prepare_origin(const join::HostRequest& request, const FleetAccess& fleet, bool json) {
    for (const std::string& name : request.channels)
        if (const std::string problem(channel::name_problem(name)); !problem.empty())
            throw Error(ExitCode::kUsage, "--follow " + name, problem);
    if (const auto started = join::ensure_tracker(fleet, print_warning); started && !json)
        fmt::print("started the tracker {}\n", *started);
    for (const std::string& name : request.channels) {
        const auto note = [json](const std::string& text) {
            json ? print_warning(text) : fmt::print("{}\n", text);
        };
        if (has_operator_key(fleet)) with_fleet_channel({name, {}, {}, {}, fleet}, note);
        find_fleet_channel(name, fleet);
    }
    std::fflush(stdout);
}

/// Hosts with the same message share a line.
void report_hosts(const std::vector<join::HostResult>& results, bool leaves, bool json) {
    std::map<std::string, std::vector<std::string>> done;
    std::map<std::string, std::vector<std::string>> warnings;
    std::map<std::string, std::vector<std::string>> errors;
    std::vector<std::string> failed;
    std::set<ExitCode> codes;
    nlohmann::json hosts = nlohmann::json::array();
    for (const join::HostResult& host : results) {
        hosts.push_back({{"host", host.name},
                         {"ok", !host.failure},
                         {"directory", host.directory},
                         {"warnings", host.warnings},
                         {"error", host.failure ? nlohmann::json(host.failure->message) : nlohmann::json()}});
        for (const std::string& warning : host.warnings) warnings[warning].push_back(host.name);
        (host.failure ? errors[host.failure->message]
                      : done[leaves ? "left" : "joined, with content in " + host.directory])
            .push_back(host.name);
        if (!host.failure) continue;
        failed.push_back(host.name);
        codes.insert(host.failure->code);
    }
    if (json)
        print_json(nlohmann::json{{"action", leaves ? "leave" : "join"},
                                  {"asked", results.size()},
                                  {"failed", failed.size()},
                                  {"hosts", hosts}});
    for (const auto& [text, names] : done)
        if (!json) fmt::print("{}: {}\n", compress_hosts(names), printable(text));
    for (const auto& [text, names] : warnings) print_warning(compress_hosts(names) + ": " + printable(text));
    for (const auto& [text, names] : errors) print_error(compress_hosts(names) + ": " + printable(text));
    if (failed.empty()) return;
    throw Error(codes.size() == 1 ? *codes.begin() : ExitCode::kFailed,
                fmt::format("{} of {} failed", failed.size(), count_of(results.size(), "host")),
                compress_hosts(failed), "correct the errors above, then run the same command again");
}

}  // namespace

void join_or_leave(JoinCommand command, const FleetAccess& fleet, bool json) {
    join::HostRequest& request = command.request;
    if (command.launch.hosts.empty())
        throw Error(ExitCode::kUsage, "--hosts", "is required",
                    "write hosts like 'gpu[01-64],other', or name a file like @hosts.txt");
    if (!request.directory.empty() && !request.directory.starts_with('/'))
        throw Error(ExitCode::kUsage, "--dir", "is not an absolute path", "give the full path on the hosts");
    if (!fleet.current())
        throw Error(ExitCode::kUsage, "fleet", "there is no fleet file",
                    "create one with 'shoal init', or name it with --fleet");
    if (command.launch.launcher.empty())
        command.launch.launcher = "ssh";  // Slurm would end the daemon with its step
    push::PushOptions options = command.launch.push;
    choose_hosts(command.launch, options, print_warning);
    request.fleet_file = read_file(fleet.path(), 1 << 20);
    if (!request.leave) prepare_origin(request, fleet, json);
    const StopSignal stop;
    report_hosts(join::run_on_hosts(options, request, stop), request.leave, json);
}

void setup_fleet_agent(CLI::App& app) {
    CLI::App* const command =
        app.add_subcommand("fleet-agent", "The part of 'shoal fleet join' that runs on each host");
    const CLI::Option* const probe =
        command->add_flag("--probe")->description("Fail if the origin is to install its own version instead");
    command->callback([probe] {
        if (probe->count() == 0) return join::run_fleet_agent();
        if (join::runs_installed_copy())
            throw Error(ExitCode::kFailed, "this copy", "was installed by 'shoal fleet join'");
    });
}

}  // namespace shoal::client
