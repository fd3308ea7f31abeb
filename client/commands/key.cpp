#include "client/channels/publish/key_files.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/print.hpp"

namespace shoal::client {
namespace {

struct KeyOptions {
    std::string action;
    std::string name;
    bool json = false;
};

void run_key(const KeyOptions& options) {
    if (options.name.empty() || options.name.ends_with('/'))
        throw Error(ExitCode::kUsage, "NAME", "it is not a file name", "write it like 'camera'");
    const std::string secret = options.name + ".key";
    const std::string open = options.name + ".pub";
    const std::string id = channel::key_name(create_key(secret, open).id);
    if (options.json)
        return print_json(nlohmann::ordered_json{{"key", id}, {"secret", secret}, {"public", open}});
    fmt::print("key     {}\nsecret  {} (it has no password, so keep it private)\npublic  {}\n", id, secret,
               open);
}

}  // namespace

void setup_key(CLI::App& app) {
    auto [command, options] = add_command(app, "key", "Create a key pair for signing a channel", run_key);
    command
        .add_option("ACTION", options.action, "The only action is 'new', which writes NAME.key and NAME.pub")
        ->required()
        ->check(CLI::IsMember({"new"}));
    command
        .add_option("NAME", options.name,
                    "Base name of the files, without an extension; it may include a directory")
        ->required();
    command.add_flag("--json", options.json, "Print the result as JSON");
    command.footer(
        "Keys use minisign's format, so 'minisign -V' can verify their signatures.\n"
        "Examples:\n  shoal key new root\n  shoal key new /etc/shoal/camera");
}

}  // namespace shoal::client
