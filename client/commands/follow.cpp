#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/channel_report.hpp"
#include "client/output/print.hpp"
#include "client/publish/channel_file.hpp"
#include "client/publish/follow_request.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

struct FollowCommand : FollowOptions {
    bool json = false;
};

void run_follow(const FollowCommand& options) {
    if (options.channel.empty()) {
        const auto replies = ask_daemons(options.rpc, [](remote::Rpc& client) -> json {
            return client.call("channel-get", json::object()).at("channels");
        });
        print_followed(replies, options.json);
        return finish(replies);
    }
    const ChannelRequest request = follow_request(options);
    const auto replies = ask_daemons(
        options.rpc, [&](remote::Rpc& client) { return client.call("channel-follow", request.arguments); });
    const std::string folder = request.arguments.at("folder");
    json list = json::array();
    for (const auto& [host, answer] : replies.answers) {
        list.push_back(with_host({{"name", request.name}, {"folder", folder}}, host));
        if (!options.json) fmt::print("{}following {} in {}\n", host_prefix(host), request.name, folder);
    }
    if (options.json) print_json(list);
    finish(replies);
}

void run_unfollow(const FollowCommand& options) {
    const std::string name = options.channel.ends_with(".channel")
                                 ? load_channel(options.channel).root.root.name
                                 : options.channel;
    const json request{{"name", name}};
    const auto replies = ask_daemons(
        options.rpc, [&](remote::Rpc& client) { return client.call("channel-unfollow", request); });
    for (const auto& [host, answer] : replies.answers)
        if (!options.json)
            fmt::print("{}not following {} any more; its releases stay\n", host_prefix(host), name);
    if (options.json) print_json(request);
    finish(replies);
}

}  // namespace

void setup_follow(CLI::App& app) {
    auto [command, options] = add_command(
        app, "follow", "Have the daemon keep up with a channel; alone: show what it follows", run_follow);
    command.add_option("CHANNEL", options.channel,
                       "The channel's file, or its name where NAME.channel is here");
    add_value(command, "--to", options.to, "DIR",
              "The folder for its releases; the link 'current' in it leads to the newest one");
    command
        .add_option("--place", options.place,
                    "What 'current' is: a link, or a folder that is exchanged for the next one, for programs "
                    "that follow no links")
        ->check(CLI::IsMember({"link", "exchange"}))
        ->capture_default_str();
    add_value(command, "--check", options.check, "CMD",
              "Program that says by its exit code whether a release is good, before the switch; the "
              "release is in SHOAL_HOOK_PATH; arguments may follow, there is no shell");
    add_value(command, "--on-switch", options.on_switch, "CMD",
              "Program to run after the switch; where it fails, the release before comes back");
    add_duration(command, "--hook-timeout", options.hook_timeout,
                 "Kill a program that runs longer, which is a failure");
    add_value(command, "--label", options.labels, "WORD",
              "A word by which 'shoal rollout' may choose this machine, again for another one");
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command, {"--to", "--check", "--on-switch", "--label", "--rpc", "--json"});
    command.footer(
        "Examples:\n  shoal follow camera-latest.channel --to /srv/camera\n"
        "  shoal follow cam.channel --to /srv/cam --on-switch 'systemctl reload cam'");
}

void setup_unfollow(CLI::App& app) {
    auto [command, options] = add_command(app, "unfollow", "Have the daemon leave a channel", run_unfollow);
    command.add_option("CHANNEL", options.channel, "Its name or file")->required();
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n  shoal unfollow camera/latest\n  shoal unfollow camera/latest --rpc @hosts.txt");
}

}  // namespace shoal::client
