#include <algorithm>
#include <cstdlib>

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/mirror_report.hpp"
#include "client/output/print.hpp"
#include "client/remote/preheat/preheater.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

struct MirrorCommandOptions {
    std::string action;
    std::vector<std::string> names;
    remote::RpcTargets rpc;
    bool json = false;
    bool all = false;
    remote::PreheatOptions preheat;
};

void run_mirror_list(const MirrorCommandOptions& options) {
    const auto replies =
        ask_daemons(options.rpc, [&](remote::Rpc& daemon) { return mirror_state(daemon, options.names); });
    show_mirrors(replies, options.json);
    finish(replies);
}

void run_mirror_remove(const MirrorCommandOptions& options) {
    if (options.names.empty() != options.all)
        throw Error(ExitCode::kUsage, "mirror remove", "needs either digests and sources, or --all");
    const auto replies =
        ask_daemons(options.rpc, [&](remote::Rpc& daemon) { return remove_blobs(daemon, options.names); });
    show_removals(replies, options.json);
    finish(replies);
    for (const std::string& name : options.names) {
        const auto lacks = [&](const auto& answer) {
            return std::ranges::count(answer.second.unmatched, name) > 0;
        };
        if (std::ranges::all_of(replies.answers, lacks))
            throw Error(ExitCode::kUsage, name, "matches no cached blob",
                        "'shoal mirror list' shows the digests and sources");
    }
    if (std::ranges::any_of(replies.answers, [](const auto& answer) { return !answer.second.busy.empty(); }))
        throw Error(ExitCode::kFailed, "mirror remove", "some blobs are being read",
                    "try again when their pulls have ended");
}

void run_mirror_preheat(const MirrorCommandOptions& options) {
    if (options.names.empty())
        throw Error(ExitCode::kUsage, "mirror preheat", "no image or model was specified",
                    "pass NAME/REPOSITORY:TAG or hf://ORG/REPO");
    ::setenv("no_proxy", "*",
             1);  // Every request goes to this host, and a proxy must not see the hub's token.
    const StopSignal stop;
    remote::Preheater preheater(options.rpc, options.preheat, [&stop] { return stop.requested(); });
    nlohmann::json list = nlohmann::json::array();
    for (const std::string& name : options.names) {
        const remote::Preheated done = preheater.preheat(name);
        list.push_back({{"reference", name}, {"blobs", done.blobs}, {"size", done.size}});
        if (!options.json)
            fmt::print("preheated {}: {}, {}\n", name, count_of(done.blobs, "blob"), format_size(done.size));
    }
    if (options.json) print_json(list);
}

void run_mirror(const MirrorCommandOptions& options) {
    if (options.all && options.action != "remove")
        throw Error(ExitCode::kUsage, "--all", "applies only to 'shoal mirror remove'");
    if (options.action == "preheat") return run_mirror_preheat(options);
    if (options.preheat != remote::PreheatOptions())
        throw Error(ExitCode::kUsage, "--platform, --auth-file and --hub",
                    "apply only to 'shoal mirror preheat'");
    options.action == "list" ? run_mirror_list(options) : run_mirror_remove(options);
}

std::vector<ActionHelp> mirror_actions() {
    const std::vector<std::string> credentials{"--rpc-auth", "--rpc-auth-file", "--rpc-token-file"};
    return {{"list",
             "List the cached blobs",
             "[BLOB]",
             "A digest, its first digits, or a source",
             {"--rpc", "--json"},
             credentials,
             "shoal mirror list\nshoal mirror list --rpc 'gpu[01-64]'"},
            {"remove",
             "Remove blobs from the cache",
             "[BLOB]",
             "A digest, its first digits, or a source",
             {"--all", "--rpc", "--json"},
             credentials,
             "shoal mirror remove 5f3a09\nshoal mirror remove docker.io/library/python"},
            {"preheat",
             "Pull images or models into this host's cache",
             "REF",
             "NAME/REPOSITORY[:TAG|@DIGEST] or hf://ORG/REPO[@REV]",
             {"--platform", "--auth-file", "--hub", "--rpc", "--json"},
             credentials,
             "shoal mirror preheat docker.io/library/python:3.12\nshoal mirror preheat hf://org/model"}};
}

}  // namespace

void setup_mirror(CLI::App& app) {
    auto [command, options] =
        add_command(app, "mirror", "Manage a daemon's cache of images and models", run_mirror);
    add_actions(command, options.action, mirror_actions())
        ->type_name("{list,remove,preheat}")
        ->check(known_word("action", {"list", "remove", "preheat"}));
    command.add_option("NAME", options.names,
                       "For list and remove, a digest or a source; for preheat, an image or a model");
    add_rpc_options(command, options.rpc, options.json);
    command.add_flag("--all", options.all, "Remove every blob")->group("For remove");
    const OptionGroup group(command, "For preheat");
    add_value(command, "--platform", options.preheat.platforms, "OS/ARCH",
              "Platform of an image, or 'all'; repeatable. The default is this host's");
    add_value(command, "--auth-file", options.preheat.auth_file, "FILE",
              "Read registry credentials from this file; by default, from the files that 'podman login' and "
              "'docker login' write. Credential helpers are not supported");
    add_value(command, "--hub", options.preheat.hub, "NAME",
              "Upstream for hf://; by default, the one that HF_ENDPOINT refers to, or else Hugging Face");
    command.footer("Examples:\n  shoal mirror list\n  shoal mirror preheat hf://org/model");
}

}  // namespace shoal::client
