#include "client/commands/channel.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "channel/channel_name.hpp"
#include "channel/head.hpp"
#include "channel/root.hpp"
#include "client/commands/channel_bundle.hpp"
#include "client/commands/channel_file.hpp"
#include "client/commands/channel_latest.hpp"
#include "client/commands/channel_register.hpp"
#include "client/commands/channel_root.hpp"
#include "client/commands/channel_status.hpp"
#include "common/base/error.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

struct ChannelOptions {
    std::string action;
    RootOptions root;  ///< also what other actions share with 'create'
    std::optional<fs::path> state;
    fs::path token;
    fs::path content;
    RpcOptions rpc;
};

std::string token_of(const ChannelOptions& options) {
    return options.token.empty() ? std::string() : read_secret(options.token);
}

void run_channel(const ChannelOptions& options) {
    const std::string& name = options.root.name;
    const std::optional<fs::path>& output = options.root.output;
    if (options.action == "create") return create_root(options.root, options.rpc.json);
    if (options.action == "sign") return sign_root(options.root, options.rpc.json);
    if (options.action == "show") return show_root(name, options.rpc.json);
    if (options.action == "register") return register_channel(name, token_of(options), options.rpc.json);
    if (options.action == "export")
        return export_channel(name, output.value_or(fs::path()), token_of(options), options.rpc.json);
    if (options.action == "import") return import_channel(name, options.content, options.rpc);
    if (options.action == "latest") return show_latest({name, options.state, output, options.rpc.json});
    show_channel(name, options.action, token_of(options), options.rpc.json);
}

void add_files(CLI::App& command, const std::string& name, std::vector<fs::path>& files,
               const std::string& help) {
    command.add_option(name, files, help)->type_name("FILE")->allow_extra_args(false);
}

}  // namespace

void print_warning(const std::string& warning) {
    fmt::print(stderr, "shoal: warning: {}\n", warning);
}

void setup_channel(CLI::App& app) {
    auto options = std::make_shared<ChannelOptions>();
    CLI::App* command =
        app.add_subcommand("channel", "Make a channel, of which machines follow the releases");
    command
        ->add_option(
            "ACTION", options->action,
            "What to do; 'create' writes the channel's file, 'sign' adds a root key's signature to it, "
            "'show' "
            "checks and prints one, "
            "'register' gives it to its trackers, 'latest' asks them for the current release, 'status' for "
            "who has which one, 'hosts' for each machine, 'log' for what was done; 'export' writes its "
            "current release as a file for machines without a network, 'import' gives that to the daemon "
            "there")
        ->required()
        ->check(CLI::IsMember(
            {"create", "sign", "show", "register", "latest", "status", "hosts", "log", "export", "import"}));
    command
        ->add_option(
            "NAME", options->root.name,
            "The channel, like camera/latest; for all but 'create' its file will do; for 'import' what "
            "'export' has written")
        ->required();
    add_files(
        *command, "--root", options->root.roots,
        "A secret root key, again for another one; it signs. Of who signs later, by 'sign', the public key");
    command->add_option("--threshold", options->root.threshold, "How many root keys must sign a root")
        ->type_name("NUMBER")
        ->default_str("1");
    add_files(*command, "--publisher", options->root.publishers,
              "The public key of who may publish, again for another one");
    add_files(*command, "--head", options->root.heads,
              "The public key of who rolls out and back, again for another one. Publishers then only sign "
              "releases, unless they are named here too");
    command
        ->add_option("-t,--tracker,--announce", options->root.trackers,
                     "Where followers ask for the newest release; an announce URL")
        ->type_name("URL")
        ->allow_extra_args(false);
    command
        ->add_option("--keep", options->root.keep,
                     "How many releases a follower keeps, the current one included")
        ->type_name("NUMBER")
        ->default_str("3");
    add_duration(*command, "--expires", options->root.expires,
                 "How long followers believe a release without a new word")
        ->default_str("7d");
    add_duration(*command, "--root-expires", options->root.root_expires,
                 "How long the channel's file is good");
    command
        ->add_option("--after", options->root.after,
                     "The channel's file that this one follows; keys may change. --threshold, --keep and "
                     "--expires stay as they are there")
        ->type_name("FILE");
    add_files(*command, "--former-root", options->root.former_roots,
              "With --after: a root key that loses its role; it signs once more. Its public key where it "
              "does so later");
    command
        ->add_option("-o,--output", options->root.output,
                     "Where to write what 'create' makes; without it: NAME.channel here. With "
                     "'latest': where to write the release's torrent; with 'export': the file")
        ->type_name("FILE");
    command
        ->add_option("--state", options->state,
                     "With 'latest': which heads were seen; without it: beside the channel's file")
        ->type_name("FILE");
    command
        ->add_option("--admin-token-file,--token-file", options->token,
                     "A token of the trackers, for owner and group only: the admin's for 'register', and one "
                     "that may read for 'status', 'hosts' and 'log', where they ask for it")
        ->type_name("FILE");
    command
        ->add_option(
            "--content", options->content,
            "With 'import': the release's content on the daemon's machine, say on a disk that came along")
        ->type_name("PATH");
    add_rpc_options(*command, options->rpc);
    show_in_help(*command, {"--root", "--publisher", "--tracker", "--keep", "--expires", "--json"});
    command->group(kChannelCommands);
    command->footer(
        "Examples:\n"
        "  shoal channel create a/b --root r.key --publisher p.pub -t http://t:1/announce\n"
        "  shoal channel show cam-1.channel");
    command->callback([options] { run_channel(*options); });
}

}  // namespace shoal::client
