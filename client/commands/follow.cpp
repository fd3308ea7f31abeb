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
    auto [command, options] =
        add_command(app, "follow", "Follow a channel's releases, or list the followed channels", run_follow);
    command.add_option(
        "CHANNEL", options.channel,
        "The channel file, or the channel's name; a name works if NAME.channel is in the current directory");
    add_value(command, "--to", options.to, "DIR",
              "Directory for the releases; its entry 'current' is the active release");
    command
        .add_option("--place", options.place,
                    "How 'current' is switched; link replaces a symbolic link, and exchange swaps "
                    "directories, for programs that do not follow links")
        ->check(CLI::IsMember({"link", "exchange"}))
        ->capture_default_str();
    add_value(command, "--check", options.check, "CMD",
              "Program that must accept a release before the switch; exit code 0 accepts it. The release is "
              "in SHOAL_HOOK_PATH. It may have arguments, and runs without a shell");
    add_value(command, "--on-switch", options.on_switch, "CMD",
              "Program to run after the switch; if it fails, the previous release is restored");
    add_duration(command, "--hook-timeout", options.hook_timeout,
                 "Kill a program that runs longer than this, and count it as failed");
    add_value(command, "--label", options.labels, "WORD",
              "Label by which a rollout can select this host; repeatable");
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command, {"--to", "--check", "--on-switch", "--label", "--rpc", "--json"});
    command.footer(
        "Examples:\n  shoal follow camera-latest.channel --to /srv/camera\n"
        "  shoal follow cam.channel --to /srv/cam --on-switch 'systemctl reload cam'");
}

void setup_unfollow(CLI::App& app) {
    auto [command, options] =
        add_command(app, "unfollow", "Stop following a channel, keeping its releases", run_unfollow);
    command.add_option("CHANNEL", options.channel, "The channel's name or file")->required();
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n  shoal unfollow camera/latest\n  shoal unfollow camera/latest --rpc @hosts.txt");
}

}  // namespace shoal::client
