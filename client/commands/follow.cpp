#include <fmt/ranges.h>
#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/follow_request.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/channel_report.hpp"
#include "client/output/print.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

struct FollowCommand : FollowOptions {
    bool json = false;
    bool delete_content = false;
};

void set_host_labels(const FollowCommand& options) {
    std::vector<std::string> labels = options.labels;
    if (labels == std::vector<std::string>{""}) labels.clear();
    const json request{{"labels", labels}};
    const auto replies =
        ask_daemons(options.rpc, [&](remote::Rpc& client) { return client.call("host-set", request); });
    for (const auto& [host, answer] : replies.answers)
        if (!options.json)
            fmt::print("{}labels of this host: {}\n", host_prefix(host),
                       labels.empty() ? "none" : fmt::format("{}", fmt::join(labels, ", ")));
    if (options.json) print_json(request);
    finish(replies);
}

void run_follow(const FollowCommand& options) {
    if (options.channel.empty() && !options.labels.empty()) return set_host_labels(options);
    if (options.channel.empty()) {
        const auto replies = ask_daemons(options.rpc, [](remote::Rpc& client) -> json {
            return client.call("channel-get", json::object()).at("channels");
        });
        print_followed(replies, options.json);
        return finish(replies);
    }
    const auto replies = follow_channel(options);
    if (!replies.answers.empty()) print_following(replies, options.json);
    finish(replies);
}

/// Also deletes the releases of a channel that was unfollowed earlier.
json unfollow_and_delete(remote::Rpc& client, const std::string& name) {
    const json followed = client.call("channel-get", json::object()).at("channels");
    if (client.call("channel-clean", {{"name", name}}).at("releases").empty() ||
        std::ranges::any_of(followed, [&](const json& one) { return one.at("name") == name; }))
        client.call("channel-unfollow", {{"name", name}});
    return delete_unfollowed(client, name);
}

void run_unfollow(const FollowCommand& options) {
    const std::string name = options.channel.ends_with(".channel")
                                 ? load_channel(options.channel, options.fleet).root.root.name
                                 : options.channel;
    const json request{{"name", name}};
    const auto replies = ask_daemons(options.rpc, [&](remote::Rpc& client) {
        return options.delete_content ? unfollow_and_delete(client, name)
                                      : client.call("channel-unfollow", request);
    });
    for (const auto& [host, answer] : replies.answers)
        if (!options.json)
            fmt::print("{}no longer following {}; {}\n", host_prefix(host), name,
                       options.delete_content ? "deleted " + count_of(answer.size(), "release")
                                              : "its releases are kept");
    if (options.json) print_json(request);
    finish(replies);
}

/// CLI11 would turn an empty value into an absent one.
void add_hook(CLI::App& command, const std::string& name, std::optional<std::string>& hook,
              const std::string& help) {
    command
        .add_option_function<std::string>(
            name, [&hook](const std::string& value) { hook = value; }, help)
        ->type_name("CMD");
}

}  // namespace

void add_follow_options(CLI::App& command, FollowOptions& options) {
    add_value(command, "--to", options.to, "DIR",
              "Directory for the releases; its entry 'current' is the active release");
    command
        .add_option("--place", options.place,
                    "How 'current' is switched; link replaces a symbolic link, and exchange swaps "
                    "directories, for programs that do not follow links. copy is like link, but releases "
                    "share no hard links")
        ->check(CLI::IsMember({"link", "exchange", "copy"}))
        ->default_str("link");
    add_hook(command, "--check", options.check,
             "Program that must accept a release before the switch; '' removes it. Exit code 0 accepts the "
             "release, which is in SHOAL_HOOK_PATH. It may have arguments, and runs without a shell");
    add_hook(command, "--on-switch", options.on_switch,
             "Program to run after the switch; '' removes it. If it fails, the previous release is restored");
    add_hook(
        command, "--health", options.health,
        "Program that checks the service after the switch and then periodically; '' removes it. While it "
        "fails, the host counts as failed, which stops a rollout");
    add_duration(command, "--health-interval", options.health_interval, "Time between two runs of --health")
        ->default_str("10s");
    add_duration(command, "--hook-timeout", options.hook_timeout,
                 "Kill a program that runs longer than this, and count it as failed. After a switch, "
                 "--health also has this long to pass for the first time")
        ->default_str("1m");
}

void setup_follow(CLI::App& app) {
    auto [command, options] =
        add_command(app, "follow", "Follow a channel's releases, or list the followed channels", run_follow);
    command.add_option(
        "CHANNEL", options.channel,
        "The channel file, or the channel's name; a name works if it is already followed or NAME.channel is "
        "in the current directory. For a followed channel, only the given options change. CHANNEL@N pins the "
        "host to a release, and CHANNEL@latest ends that");
    add_follow_options(command, options);
    add_value(command, "--files", options.files, "GLOB",
              "Take only the files that match, of each release; repeatable. '' takes all files again");
    add_value(command, "--label", options.labels, "WORD",
              "Label by which a rollout can select this host; repeatable. The labels replace all earlier "
              "ones, and '' removes them. Without CHANNEL they are the host's, by which channels are "
              "assigned to it");
    add_fleet_option(command, options.fleet);
    add_rpc_options(command, options.rpc, options.json);
    show_in_help(command,
                 {"--to", "--files", "--check", "--on-switch", "--health", "--label", "--rpc", "--json"});
    command.footer(
        "Examples:\n  shoal follow camera-latest.channel --to /srv/camera\n"
        "  shoal follow camera/latest --on-switch /usr/local/bin/reload-cam --check ''");
}

void setup_unfollow(CLI::App& app) {
    auto [command, options] =
        add_command(app, "unfollow", "Stop following a channel, keeping its releases", run_unfollow);
    command.add_option("CHANNEL", options.channel, "The channel's name or file")->required();
    command.add_flag("--delete-content", options.delete_content,
                     "Also delete its releases, even after an earlier unfollow");
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n  shoal unfollow camera/latest\n  shoal unfollow camera/latest --rpc @hosts.txt");
}

}  // namespace shoal::client
