#include <algorithm>
#include <random>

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

remote::Replies<std::vector<remote::Preheated>> preheat_daemons(const MirrorCommandOptions& options,
                                                                const std::function<bool()>& stopped) {
    std::random_device random;
    const std::string job = fmt::format("{:08x}{:08x}", random(), random());
    // All daemons start before the first is awaited, so that they form one swarm.
    ask_daemons(options.rpc, [&](remote::Rpc& daemon) {
        remote::Preheater preheater(daemon, options.preheat, stopped);
        for (const std::string& name : options.names)
            if (!stopped()) preheater.start(job, name);
        return true;
    });
    auto replies = remote::ask_each(options.rpc, [&](remote::Rpc& daemon) {
        remote::Preheater preheater(daemon, options.preheat, stopped);
        std::vector<remote::Preheated> results;
        results.reserve(options.names.size());
        for (const std::string& name : options.names) results.push_back(preheater.finish(job, name));
        return results;
    });
    if (stopped())
        throw Error(ExitCode::kInterrupted, "mirror preheat", "interrupted", "the daemons continue to pull");
    return replies;
}

void run_mirror_preheat(const MirrorCommandOptions& options) {
    if (options.names.empty())
        throw Error(ExitCode::kUsage, "mirror preheat", "no image or model was specified",
                    "pass NAME/REPOSITORY:TAG or hf://ORG/REPO");
    const StopSignal stop;
    const auto stopped = [&stop] { return stop.requested(); };
    nlohmann::json list = nlohmann::json::array();
    const auto show = [&](const std::string& host, const remote::Preheated& done) {
        list.push_back(
            with_host({{"reference", done.reference}, {"blobs", done.blobs}, {"size", done.size}}, host));
        if (!options.json)
            fmt::print("{}preheated {}: {}, {}\n", host_prefix(host), done.reference,
                       count_of(done.blobs, "blob"), format_size(done.size));
    };
    remote::Replies<std::vector<remote::Preheated>> replies;
    if (const auto daemons = daemons_of(options.rpc);
        daemons.size() == 1 && is_on_this_host(daemons.front())) {
        remote::RpcClient daemon(daemons.front());
        remote::Preheater preheater(daemon, options.preheat, stopped);
        for (const std::string& name : options.names) show({}, preheater.pull_here(name));
    } else {
        replies = preheat_daemons(options, stopped);
    }
    for (const auto& [host, results] : replies.answers)
        for (const remote::Preheated& done : results) show(host, done);
    if (options.json) print_json(list);
    finish(replies);
}

void run_mirror(const MirrorCommandOptions& options) {
    if (options.all && options.action != "remove")
        throw Error(ExitCode::kUsage, "--all", "applies only to 'shoal mirror remove'");
    if (options.action == "preheat") return run_mirror_preheat(options);
    if (options.preheat != remote::PreheatOptions())
        throw Error(ExitCode::kUsage, "--platform, --auth-file, --hub and --send-credentials",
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
             "Pull images or models into the cache",
             "REF",
             "NAME/REPOSITORY[:TAG|@DIGEST] or hf://ORG/REPO[@REV]",
             {"--platform", "--auth-file", "--hub", "--send-credentials", "--rpc", "--json"},
             credentials,
             "shoal mirror preheat docker.io/library/python:3.12\nshoal mirror preheat hf://org/model --rpc "
             "'gpu[01-64]'"}};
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
    command.add_flag(
        "--send-credentials", options.preheat.send_credentials,
        "Send your registry password or hub token to the daemons of other hosts, over the RPC connection");
    command.footer("Examples:\n  shoal mirror list\n  shoal mirror preheat hf://org/model");
}

}  // namespace shoal::client
