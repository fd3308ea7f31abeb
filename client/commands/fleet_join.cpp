#include "client/commands/fleet_join.hpp"

#include <map>
#include <set>

#include "channel/channel_name.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/fleet/operator_files.hpp"
#include "client/join/host_agents.hpp"
#include "client/join/host_service.hpp"
#include "client/join/installed_copy.hpp"
#include "client/join/known_hosts.hpp"
#include "client/join/local_tracker.hpp"
#include "client/output/audit_report.hpp"
#include "client/output/print.hpp"
#include "common/base/version.hpp"
#include "common/net/host_list.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/machine_name.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace {

void check_join_options(const JoinCommand& command, const FleetAccess& fleet) {
    const join::HostRequest& request = command.request;
    if (request.action == "leave" && command.launch.hosts.empty() && !command.stops_tracker)
        throw Error(ExitCode::kUsage, "--hosts", "is required",
                    "write hosts like 'gpu[01-64],other', or name a file like @hosts.txt");
    for (const auto& [option, path] : {std::pair{"--dir", request.directory}, {"--to", request.follow.to}})
        if (!path.empty() && !path.starts_with('/'))
            throw Error(ExitCode::kUsage, option, "is not an absolute path",
                        "give the full path on the hosts");
    if (request.follow != join::FollowSettings() && request.channels.empty())
        throw Error(ExitCode::kUsage, "--follow", "is missing",
                    "name the channel to which the other options apply");
    if (!request.follow.to.empty() && request.channels.size() > 1)
        throw Error(ExitCode::kUsage, "--to", "takes the releases of one channel",
                    "join once for each channel");
    for (const std::string& name : request.channels)
        if (const std::string problem(channel::name_problem(name)); !problem.empty())
            throw Error(ExitCode::kUsage, "--follow " + name, problem);
    if (!fleet.current())
        throw Error(ExitCode::kUsage, "fleet", "there is no fleet file",
                    "create one with 'shoal init', or name it with --fleet");
}

join::FollowSettings settings_of(const FollowOptions& options) {
    join::FollowSettings settings{options.to, options.place, options.files, {}, {}};
    for (const auto& [name, hook] :
         {std::pair{"check", options.check}, {"on-switch", options.on_switch}, {"health", options.health}})
        if (hook) settings.hooks[name] = *hook;
    for (const auto& [name, duration] :
         {std::pair{"health-interval", options.health_interval}, {"hook-timeout", options.hook_timeout}})
        if (duration) settings.milliseconds[name] = duration->count();
    return settings;
}

/// Adds the hosts that the tracker lists, unless they are there.
void add_reported_hosts(const remote::FleetHosts& hosts, const join::KnownHosts& known,
                        std::map<std::string, push::Host>& logins) {
    const nlohmann::json answer = reported_hosts(hosts);
    for (const nlohmann::json& listed : answer.at("hosts"))
        if (push::Host login = known.login_of(listed); std::ranges::count(hosts.except, login.name) == 0)
            logins.emplace(login.name, login);
}

/// Starts or upgrades the tracker, and creates the channels.
void prepare_origin(const join::HostRequest& request, const FleetAccess& fleet, bool json) {
    const std::string done = join::ensure_tracker(fleet, print_warning);
    if (!done.empty() && !json) fmt::print("{}\n", done);
    for (const std::string& name : request.channels) {
        const auto note = [json](const std::string& text) {
            json ? print_warning(text) : fmt::print("{}\n", text);
        };
        if (has_operator_key(fleet)) with_fleet_channel({name, {}, {}, {}, fleet}, note);
        find_fleet_channel(name, fleet);
    }
    std::fflush(stdout);
}

/// A host on which this user had nothing to remove may have joined as another user.
void fail_listed_hosts(std::vector<join::HostResult>& results, const remote::FleetHosts& hosts) try {
    const auto had_nothing = [](const join::HostResult& host) {
        return !host.failure && host.answer.id.empty();
    };
    if (std::ranges::none_of(results, had_nothing)) return;
    const nlohmann::json answer = reported_hosts(hosts);
    std::set<std::string> listed;
    for (const nlohmann::json& one : answer.at("hosts")) listed.insert(one.at("name").get<std::string>());
    for (join::HostResult& host : results)
        if (had_nothing(host) && listed.contains(host.answer.machine))
            host.failure = {
                ExitCode::kFailed,
                "the tracker lists it, but this user has no daemon there: add --sudo if it has joined "
                "with that, or run 'shoal fleet forget'"};
} catch (const Error& failure) {
    print_warning(
        fmt::format("cannot tell whether the hosts have joined as another user: {}", failure.what()));
}

void report_audits(const std::vector<join::HostResult>& results, bool json) {
    remote::AuditReplies replies;
    for (const join::HostResult& host : results) {
        auto& reply = replies.emplace_back();
        reply.host = host.name;
        if (host.failure)
            reply.error = Error(host.failure->code, host.name, host.failure->message);
        else
            reply.answer = host.answer.audit;
    }
    report_audit(replies, json);
}

/// Hosts with the same message share a line.
void report_hosts(const std::vector<join::HostResult>& results, const std::string& action, bool json) {
    std::map<std::string, std::vector<std::string>> done;
    std::map<std::string, std::vector<std::string>> warnings;
    std::map<std::string, std::vector<std::string>> errors;
    std::vector<std::string> failed;
    std::set<ExitCode> codes;
    nlohmann::json hosts = nlohmann::json::array();
    for (const join::HostResult& host : results) {
        hosts.push_back({{"host", host.name},
                         {"ok", !host.failure},
                         {"result", host.answer.text},
                         {"directory", host.answer.directory},
                         {"version", host.answer.version},
                         {"warnings", host.warnings},
                         {"error", host.failure ? nlohmann::json(host.failure->message) : nlohmann::json()}});
        for (const std::string& warning : host.warnings) warnings[warning].push_back(host.name);
        if (const std::string& theirs = host.answer.version; !theirs.empty() && theirs != version())
            warnings[fmt::format("it runs shoal {}, and this machine {}", theirs, version())].push_back(
                host.name);
        (host.failure ? errors[host.failure->message] : done[host.answer.text]).push_back(host.name);
        if (!host.failure) continue;
        failed.push_back(host.name);
        codes.insert(host.failure->code);
    }
    if (json)
        print_json(nlohmann::json{
            {"action", action}, {"asked", results.size()}, {"failed", failed.size()}, {"hosts", hosts}});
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

nlohmann::json reported_hosts(const remote::FleetHosts& hosts) {
    nlohmann::json answer = parse_json(join::get_hosts(
        hosts.tracker.empty() ? hosts.fleet.trackers({}) : std::vector{hosts.tracker}, hosts.fleet));
    std::erase_if(answer.at("hosts").get_ref<nlohmann::json::array_t&>(), [&](const nlohmann::json& host) {
        return (!hosts.sites.empty() && std::ranges::count(hosts.sites, host.value("zone", "")) == 0) ||
               std::ranges::count(hosts.except, host.value("name", "")) > 0;
    });
    return answer;
}

void run_through_logins(JoinCommand command, const remote::FleetHosts& hosts, bool json) {
    const FleetAccess& fleet = hosts.fleet;
    join::HostRequest& request = command.request;
    request.follow = settings_of(command.follow);
    request.labels = command.follow.labels;
    check_join_options(command, fleet);
    request.fleet_file = read_file(fleet.path(), 1 << 20);
    request.origin = machine_name();
    request.operator_directory = OperatorFiles(fleet.path()).directory;
    request.only_if_member = command.launch.hosts.empty() && request.action != "leave";
    if (command.launch.launcher.empty())
        command.launch.launcher = "ssh";  // Slurm would end the daemon with its step
    push::PushOptions options = command.launch.push;
    options.launcher.program = command.launch.launcher;
    if (!command.launch.hosts.empty()) choose_hosts(command.launch, options, print_warning);
    std::erase_if(options.hosts,
                  [&](const push::Host& one) { return std::ranges::count(hosts.except, one.name) > 0; });

    join::KnownHosts known;
    std::map<std::string, push::Host> logins;
    try {
        // After a restart, the tracker lacks the hosts without a channel until they report again.
        if (request.only_if_member && request.action == "join") add_reported_hosts(hosts, known, logins);
    } catch (const Error&) {  // It is asked again below.
    }
    if (request.action == "join") prepare_origin(request, fleet, json);
    if (request.only_if_member) add_reported_hosts(hosts, known, logins);
    for (const auto& [name, login] : logins) options.hosts.push_back(login);
    if (options.hosts.empty() && request.only_if_member) {
        if (request.action != "join" || !request.channels.empty())
            throw Error(ExitCode::kNoPeer, "fleet", "the tracker knows no host",
                        "name the hosts with --hosts");
        print_warning("the tracker knows no host yet: name the hosts with --hosts");
    }

    const StopSignal stop;
    std::vector<join::HostResult> results = join::run_on_hosts(options, request, stop);
    if (request.wait) return report_audits(results, json);
    if (request.action == "leave") fail_listed_hosts(results, hosts);
    for (std::size_t host = 0; host < results.size(); ++host) {
        if (request.action == "join" && !results[host].failure)
            known.remember(results[host].answer.id, options.hosts[host]);
        if (request.action == "leave") known.forget(results[host].answer.id);
    }
    try {
        known.save();
    } catch (const std::exception& failure) {
        print_warning(fmt::format("later commands will need --hosts: {}", failure.what()));
    }
    report_hosts(results, request.action, json);
    if (!command.stops_tracker) return;
    const std::string done = join::stop_tracker(fleet);
    if (!json) fmt::print("{}\n", done);
}

void forget_hosts(const std::vector<std::string>& names, const remote::FleetHosts& hosts, bool json) {
    const auto fleet = hosts.fleet.current();
    if (!fleet || names.empty())
        throw Error(ExitCode::kUsage, "fleet forget",
                    fleet ? "no host was specified" : "there is no fleet file",
                    fleet ? "pass names as 'shoal fleet status' shows them" : "name it with --fleet");
    const nlohmann::json answer = reported_hosts(hosts);
    std::vector<join::HostResult> results;
    for (const push::Host& host : push::expand_hosts(names, print_warning)) {
        join::HostResult& result = results.emplace_back(join::HostResult{host.name});
        for (const nlohmann::json& listed : answer.at("hosts")) {
            if (listed.at("name") != host.name && listed.at("host") != host.name) continue;
            for (const std::string& tracker : fleet->file().trackers)
                forget_host(tracker, *fleet, listed.at("host"));
            result.answer.text = "forgotten, unless it reports again";
        }
        if (result.answer.text.empty()) result.failure = {ExitCode::kUsage, "the tracker knows no such host"};
    }
    report_hosts(results, "forget", json);
}

void setup_fleet_agent(CLI::App& app) {
    CLI::App* const agent =
        app.add_subcommand("fleet-agent", "The part of 'shoal fleet' that runs on each host");
    const CLI::Option* const probe = agent->add_option("--probe")->description(
        "Fail if an origin with this version is to install its own copy");
    agent->callback([probe] {
        if (probe->count() == 0) return join::run_fleet_agent();
        if (probe->as<std::string>() != version() || join::runs_installed_copy())
            throw Error(ExitCode::kFailed, "this program", "may differ from the origin's");
    });
    CLI::App* const service = app.add_subcommand("fleet-service", "Start the daemon of a joined host");
    const CLI::Option* const base = service->add_option("DIR")->required();
    service->callback([base] { join::run_fleet_service(base->as<std::string>()); });
}

}  // namespace shoal::client
