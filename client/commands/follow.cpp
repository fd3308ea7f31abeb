#include "client/commands/follow.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "channel/ed25519.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/commands/rpc_options.hpp"
#include "client/daemon/channels/follow_store.hpp"
#include "client/remote/table.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

struct FollowOptions {
    RpcOptions rpc;
    std::string channel;
    fs::path to;
    std::string place = "link";
    std::vector<std::string> labels;
    std::string check;
    std::string on_switch;
    std::chrono::milliseconds hook_timeout = std::chrono::seconds(60);
};

/// The daemon runs programs only for who may write into its state folder.
/// @return the mark by which it knows that it was us
std::string write_programs(const FollowOptions& options, const std::string& channel) {
    const std::vector<remote::RpcAddress> daemons = daemons_of(options.rpc);
    if (daemons.size() > 1)
        throw Error(ExitCode::kUsage, "--check, --on-switch", "are for the daemon of this machine",
                    "call follow on each machine");
    remote::RpcClient client(daemons.front());
    const json session = json::parse(client.call("session-get", "{}"));
    const fs::path path = daemon::hooks_path(session.at("config-dir").get<std::string>(), channel);
    channel::Sha256 random{};
    channel::fill_randomly(random.data(), random.size());
    daemon::FollowHooks hooks{options.check, options.on_switch,
                              std::chrono::ceil<std::chrono::seconds>(options.hook_timeout).count(),
                              hex(channel::view(random))};
    try {
        write_file_atomically(path, daemon::write_hooks(hooks), Overwrite::kYes, 0640);
    } catch (const Error& failure) {
        throw Error(
            failure.code(), path.string(), failure.what(),
            "programs run with the daemon's rights: call follow on its machine, as its user or as root");
    }
    return hooks.mark;
}

void follow(const FollowOptions& options) {
    const ChannelFile file = load_channel(options.channel);
    const std::string& name = file.root.root.name;
    if (options.to.empty())
        throw Error(ExitCode::kUsage, "--to", "it is missing", "name the folder for the channel's releases");
    if (!options.rpc.rpc.empty() && !options.to.is_absolute())
        throw Error(ExitCode::kUsage, "--to " + options.to.string(), "not an absolute path",
                    "it is a folder of the daemon's machine");
    json request{{"channel", encode_base64(channel::write_signed_root(file.root))},
                 {"folder", fs::absolute(options.to).lexically_normal().string()},
                 {"place", options.place},
                 {"labels", options.labels}};
    if (!options.check.empty() || !options.on_switch.empty())
        request["hooks-mark"] = write_programs(options, name);
    const auto replies = ask_daemons<std::string>(options.rpc, [&](remote::RpcClient& client) {
        return client.call("channel-follow", request.dump());
    });
    if (!any_answer(replies)) return finish(replies);
    json list = json::array();
    for (const auto& reply : replies) {
        if (!reply.answer) continue;
        list.push_back({{"name", name}, {"folder", request["folder"]}});
        if (replies.size() > 1) list.back()["host"] = reply.host;
        if (!options.rpc.json)
            fmt::print("{}following {} in {}\n", host_prefix(replies, reply), name,
                       request["folder"].get<std::string>());
    }
    if (options.rpc.json) fmt::print("{}\n", list.dump(2));
    finish(replies);
}

std::string number_text(const json& number) {
    return number == 0 ? "-" : number.dump();
}

/// What an operator wants to know beside the numbers.
std::string remark(const json& channel) {
    std::string why = channel.at("why");
    if (why.empty()) why = channel.at("trackerTrouble");
    if (why.empty() && channel.at("stale").get<bool>()) why = "stale: nobody has vouched for it since";
    return why;
}

std::string state_text(const json& channel) {
    std::string state = channel.at("state");
    if (state == "fetching") state += fmt::format(" {:.0f}%", 100 * channel.at("progress").get<double>());
    return state;
}

void list(const FollowOptions& options) {
    const auto replies = ask_daemons<json>(options.rpc, [](remote::RpcClient& client) {
        return json::parse(client.call("channel-get", "{}")).at("channels");
    });
    if (!any_answer(replies)) return finish(replies);
    using remote::Table;
    std::vector<Table::Column> columns{
        {"CHANNEL", Table::Align::kLeft, 12},   {"CURRENT", Table::Align::kRight},
        {"NEWEST", Table::Align::kRight},       {"STATE"},
        {"FOLDER", Table::Align::kLeft, 12, 1}, {"WHY", Table::Align::kLeft, 12}};
    if (replies.size() > 1) columns.insert(columns.begin(), {"HOST", Table::Align::kLeft, 8});
    Table table(std::move(columns));
    json all = json::array();
    for (const auto& reply : replies) {
        for (json channel : reply.answer.value_or(json::array())) {
            std::vector<std::string> cells{channel.at("name"),
                                           number_text(channel.at("current")),
                                           number_text(channel.at("newest")),
                                           state_text(channel),
                                           printable(channel.at("folder").get<std::string>()),
                                           printable(remark(channel))};
            if (replies.size() > 1) {
                cells.insert(cells.begin(), reply.host);
                channel["host"] = reply.host;
            }
            table.add(std::move(cells));
            all.push_back(std::move(channel));
        }
    }
    if (options.rpc.json) {
        fmt::print("{}\n", all.dump(2, ' ', false, json::error_handler_t::replace));
    } else if (all.empty()) {
        fmt::print("no channels; 'shoal follow FILE.channel --to DIR' follows one\n");
    } else {
        fmt::print("{}", table.text(remote::terminal_width()));
    }
    finish(replies);
}

void unfollow(const RpcOptions& options, const std::string& name_or_file) {
    const std::string name =
        name_or_file.ends_with(".channel") ? load_channel(name_or_file).root.root.name : name_or_file;
    const auto replies = ask_daemons<std::string>(options, [&](remote::RpcClient& client) {
        return client.call("channel-unfollow", json{{"name", name}}.dump());
    });
    if (!any_answer(replies)) return finish(replies);
    for (const auto& reply : replies)
        if (reply.answer && !options.json)
            fmt::print("{}not following {} any more; its releases stay\n", host_prefix(replies, reply), name);
    if (options.json) fmt::print("{}\n", json{{"name", name}}.dump(2));
    finish(replies);
}

}  // namespace

void setup_follow(CLI::App& app) {
    auto options = std::make_shared<FollowOptions>();
    CLI::App* command =
        app.add_subcommand("follow", "Have the daemon keep up with a channel; alone: show what it follows");
    command->add_option("CHANNEL", options->channel,
                        "The channel's file, or its name where NAME.channel is here");
    command
        ->add_option("--to", options->to,
                     "The folder for its releases; the link 'current' in it leads to the newest one")
        ->type_name("DIR");
    command
        ->add_option(
            "--place", options->place,
            "What 'current' is: a link, or a folder that is exchanged for the next one, for programs "
            "that follow no links")
        ->check(CLI::IsMember({"link", "exchange"}))
        ->capture_default_str();
    command
        ->add_option("--check", options->check,
                     "Program that says by its exit code whether a release is good, before the switch; the "
                     "release is in SHOAL_HOOK_PATH; arguments may follow, there is no shell")
        ->type_name("CMD");
    command
        ->add_option("--on-switch", options->on_switch,
                     "Program to run after the switch; where it fails, the release before comes back")
        ->type_name("CMD");
    add_duration(*command, "--hook-timeout", options->hook_timeout,
                 "Kill a program that runs longer, which is a failure");
    command
        ->add_option("--label", options->labels,
                     "A word by which 'shoal rollout' may choose this machine, again for another one")
        ->type_name("WORD")
        ->allow_extra_args(false);
    add_rpc_options(*command, options->rpc);
    show_in_help(*command, {"--to", "--check", "--on-switch", "--label", "--rpc", "--json"});
    command->group(kChannelCommands);
    command->footer(
        "Examples:\n  shoal follow camera-latest.channel --to /srv/camera\n"
        "  shoal follow cam.channel --to /srv/cam --on-switch 'systemctl reload cam'");
    command->callback([options] { options->channel.empty() ? list(*options) : follow(*options); });
}

void setup_unfollow(CLI::App& app) {
    auto leaving = std::make_shared<std::pair<RpcOptions, std::string>>();
    CLI::App* leave = app.add_subcommand("unfollow", "Have the daemon leave a channel");
    leave->add_option("CHANNEL", leaving->second, "Its name or file")->required();
    add_rpc_options(*leave, leaving->first);
    leave->group(kChannelCommands);
    leave->footer(
        "Examples:\n"
        "  shoal unfollow camera/latest\n"
        "  shoal unfollow camera/latest --rpc @hosts.txt");
    leave->callback([leaving] { unfollow(leaving->first, leaving->second); });
}

}  // namespace shoal::client
