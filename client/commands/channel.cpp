#include <ctime>

#include <fmt/ranges.h>
#include "client/channels/publish/assign.hpp"
#include "client/channels/publish/channel_root.hpp"
#include "client/channels/publish/current_release.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/publish/follow_request.hpp"
#include "client/channels/publish/named_release.hpp"
#include "client/channels/publish/release_diff.hpp"
#include "client/channels/publish/renew.hpp"
#include "client/channels/tracker_api/channel_trackers.hpp"
#include "client/channels/tracker_api/tracker_json.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/channel_report.hpp"
#include "client/output/host_list_report.hpp"
#include "client/output/print.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using nlohmann::json;

struct ChannelOptions {
    std::string action;
    RootOptions root;  ///< also what other actions share with 'create'
    std::optional<fs::path> state;
    fs::path token;
    std::vector<fs::path> keys;
    fs::path content;
    std::string host;
    std::vector<std::string> labels;
    remote::RpcTargets rpc;
    bool json = false;
};

std::string token_of(const ChannelOptions& options) {
    const fs::path file = token_file_or_default(options.token, options.root.fleet);
    return file.empty() ? std::string() : read_secret(file);
}

/// The actions that end by printing the channel's file.
void run_root_action(const ChannelOptions& options) {
    const std::string& action = options.action;
    if (action == "register") {
        const auto registered = [&](const std::string& url) {
            if (!options.json) fmt::print("registered at {}\n", url);
        };
        register_channel(options.root.name, options.root.fleet, token_of(options), registered, print_warning);
        if (!options.json) return;
    }
    const DraftFile file = action == "create" ? create_root(with_fleet_root(options.root))
                           : action == "sign" ? sign_root(options.root)
                                              : load_draft(options.root.name, options.root.fleet);
    print_root(file.draft, file.path, options.json);
    if (action == "sign" && file.draft.complete() && !options.json)
        fmt::print("signed     by all required keys\nnext       shoal channel register {}\n",
                   file.path.string());
}

void run_latest(const ChannelOptions& options) {
    const channel::Publication latest =
        latest_release(options.root.name, options.root.fleet, options.state, print_warning);
    if (options.root.output)
        write_file_atomically(
            *options.root.output, latest.manifest, Overwrite::kYes,
            manifest::manifest_file_mode(manifest::parse_manifest(latest.manifest, "the release")));
    print_latest(latest, std::time(nullptr), options.json);
}

void run_export(const ChannelOptions& options) {
    const auto [head, file] =
        export_channel(options.root.name, options.root.fleet, options.root.output.value_or(fs::path()),
                       token_of(options), print_warning);
    if (!options.json)
        return fmt::print("{} release {} in {}, valid until {}\n", head.channel, head.release, file.string(),
                          utc(head.expires));
    print_json(nlohmann::ordered_json{{"channel", head.channel},
                                      {"release", head.release},
                                      {"sequence", head.sequence},
                                      {"expires", head.expires},
                                      {"file", file.string()}});
}

void run_import(const ChannelOptions& options) {
    const ChannelRequest request =
        import_request(options.root.name, options.content, options.rpc, options.root.fleet);
    const auto replies = ask_daemons(options.rpc, [&](remote::Rpc& client) {
        return client.call("channel-import", request.arguments).value("refused", std::string());
    });
    json list = json::array();
    std::optional<Error> refused;
    for (const auto& [host, why] : replies.answers) {
        if (!why.empty())
            refused = Error(ExitCode::kRefused, host_prefix(host) + options.root.name, why,
                            "the current release stays in use");
        list.push_back(with_host({{"name", request.name}, {"refused", why}}, host));
        if (why.empty() && !options.json) fmt::print("{}{} imported\n", host_prefix(host), request.name);
    }
    if (options.json) print_json(list);
    if (refused) throw Error(*refused);
    finish(replies);
}

/// The actions "status", "hosts" and "log".
void run_tracker_query(const ChannelOptions& options) {
    const std::string token = token_of(options);
    const channel::Root root = load_channel(options.root.name, options.root.fleet).root.root;
    const ChannelTrackers trackers(root, options.root.fleet, token, print_warning);
    const json answer = parse_json(trackers.ask(options.action == "log" ? "log" : "hosts"));
    if (options.action == "log") return options.json ? print_json(answer) : print_channel_log(answer);
    const json& hosts = answer.at("hosts");
    const std::int64_t now = answer.value("now", std::int64_t{std::time(nullptr)});
    if (options.action == "hosts")
        return options.json ? print_json(hosts) : print_channel_hosts(root.name, hosts, now);
    json status = parse_json(trackers.ask("status"));
    if (!options.json) return print_channel_status(root.name, status, hosts, now);
    status["hosts"] = hosts;
    print_json(status);
}

void run_forget(const ChannelOptions& options) {
    if (options.host.empty())
        throw Error(ExitCode::kUsage, "HOST", "it is missing",
                    "name a host that 'shoal channel hosts' lists");
    const std::string token = token_of(options);
    const channel::Root root = load_channel(options.root.name, options.root.fleet).root.root;
    const json host =
        parse_json(ChannelTrackers(root, options.root.fleet, token, print_warning).forget(options.host));
    if (options.json) return print_json(host);
    fmt::print("removed {} from {}\n", printable(host.at("name").get<std::string>()), root.name);
    if (host.at("state") != "silent")
        print_warning("the host reported recently, and will be listed again unless it runs 'shoal unfollow'");
}

void run_set(const ChannelOptions& options) {
    const RootOptions& root = options.root;
    if (!root.publishers.empty() || !root.heads.empty() || !root.trackers.empty() ||
        !root.former_roots.empty() || root.threshold || root.after || root.output ||
        root.root_expires != RootOptions().root_expires)
        throw Error(ExitCode::kUsage, "set", "it changes only --keep and --expires",
                    "use 'shoal channel create --after' for the other options");
    const std::string token = token_of(options);
    const DraftFile file = change_channel_settings(root, print_warning);
    register_channel(
        root.name, root.fleet, token, [](const std::string&) {}, print_warning);
    print_root(file.draft, file.path, options.json);
}

void run_renew(const ChannelOptions& options) {
    const StopSignal stop;
    const auto [root, root_is_new, head] =
        renew_channel({options.root.name, options.keys, options.token, options.rpc, options.root.fleet},
                      options.root, stop, print_warning);
    if (options.json)
        return print_json(json{{"name", root.name},
                               {"root_version", root.version},
                               {"root_expires", root.expires},
                               {"release", head ? json(head->release) : json()},
                               {"expires", head ? json(head->expires) : json()}});
    if (root_is_new)
        fmt::print("renewed: {} root {}, valid until {}\n", root.name, root.version, utc(root.expires));
    if (head)
        fmt::print("renewed: {} release {}, valid until {}\n", root.name, head->release, utc(head->expires));
}

void run_channel_list(const ChannelOptions& options) {
    const std::vector<std::string> urls = options.root.fleet.trackers(options.root.trackers);
    if (urls.empty())
        throw Error(ExitCode::kUsage, "--tracker", "it is missing, and there is no fleet file",
                    "pass the tracker's announce URL");
    channel::Root root;
    root.trackers = urls;
    json channels =
        ChannelTrackers(root, options.root.fleet, token_of(options), print_warning).all_channels();
    std::erase_if(channels.get_ref<json::array_t&>(), [&](const json& one) {
        return !one.at("name").get<std::string>().starts_with(options.root.name);
    });
    options.json ? print_json(channels) : print_channel_list(channels);
}

void run_channel_remove(const ChannelOptions& options) {
    const std::string token = token_of(options);
    const channel::Root root =
        load_newest_channel(options.root.name, options.root.fleet, print_warning).root.root;
    if (ChannelTrackers(root, options.root.fleet, token, print_warning).remove() == 0)
        throw Error(ExitCode::kFailed, root.name, "no tracker has this channel", "see 'shoal channel list'");
    if (auto daemon = LocalDaemon::find(LocalDaemon::address_of(options.rpc, print_warning),
                                        options.root.fleet, print_warning))
        daemon->keep_only(root.name, {});
    if (options.json) return print_json(json{{"name", root.name}});
    fmt::print("removed {} from its trackers; followers keep their releases\n", root.name);
}

void run_assign(const ChannelOptions& options) {
    if (options.labels.empty())
        throw Error(ExitCode::kUsage, "--label is required",
                    "pass '' to withdraw the channel from all hosts");
    RootOptions root = options.root;
    root.hosts = parse_host_rules(options.labels);
    const std::string token = token_of(options);
    const channel::Root before = load_newest_channel(root.name, root.fleet, print_warning).root.root;
    if (const auto current = ChannelTrackers(before, root.fleet, token, print_warning).current())
        require_matching_files(*root.hosts, current->manifest);
    const AssignedHosts hosts = assign_channel(root, token, print_warning);
    if (options.json)
        return print_json(
            json{{"name", before.name}, {"hosts", hosts.following}, {"missing", hosts.missing}});
    if (root.hosts->empty()) return fmt::print("{} is assigned to no label\n", before.name);
    fmt::print("{} is assigned to {}\n", before.name, count_of(hosts.following.size(), "reporting host"));
}

void run_diff(const ChannelOptions& options) {
    const ReleaseReference older = ReleaseReference::of_channel(options.root.name);
    const ReleaseReference newer =
        ReleaseReference::of_channel(options.host.empty() ? older.channel : options.host);
    const auto manifest_of = [&](const ReleaseReference& release) {
        return fetch_release(release, options.root.fleet, print_warning, token_of(options)).package.manifest;
    };
    print_changes(compare_releases(manifest_of(older), manifest_of(newer)), options.json);
}

void run_channel(const ChannelOptions& options) {
    if (options.action == "list") return read_tracker_json("the tracker", [&] { run_channel_list(options); });
    if (options.root.name.empty())
        throw Error(ExitCode::kUsage, "NAME is required",
                    fmt::format("see 'shoal channel {} --help'", options.action));
    if (options.action == "forget") return read_tracker_json("the tracker", [&] { run_forget(options); });
    if (options.action == "diff") return run_diff(options);
    if (!options.host.empty())
        throw Error(ExitCode::kUsage, options.host, "unexpected argument", "only 'forget' takes a host");
    if (options.action == "assign") return run_assign(options);
    if (!options.labels.empty()) throw Error(ExitCode::kUsage, "--label", "only 'assign' takes it");
    if (options.action == "set") return run_set(options);
    if (options.action == "renew") return run_renew(options);
    if (options.action == "remove") return run_channel_remove(options);
    if (options.action == "latest") return run_latest(options);
    if (options.action == "export") return run_export(options);
    if (options.action == "import") return run_import(options);
    if (options.action == "status" || options.action == "hosts" || options.action == "log")
        return read_tracker_json("the tracker", [&] { run_tracker_query(options); });
    run_root_action(options);
}

std::vector<ActionHelp> channel_actions() {
    const char* const file =
        "The channel file, or the channel's name if its file is in the current directory";
    return {{"create",
             "Create a channel file, or its next version",
             "NAME",
             "The channel's name, such as camera/latest",
             {"--root", "--publisher", "--tracker", "--keep", "--expires", "--after", "--output", "--json"},
             {"--threshold", "--head", "--root-expires", "--former-root"},
             "shoal channel create a/b --root r.key --publisher p.pub -t http://t:1/announce"},
            {"sign",
             "Add a root key's signature to a channel file",
             "CHANNEL",
             file,
             {"--root", "--json"},
             {},
             "shoal channel sign camera/latest --root second.key"},
            {"show",
             "Verify and print a channel file",
             "CHANNEL",
             file,
             {"--json"},
             {},
             "shoal channel show camera-latest.channel"},
            {"register",
             "Send a channel file to its trackers",
             "CHANNEL",
             file,
             {"--token-file", "--json"},
             {},
             "shoal channel register camera/latest --token-file admin.token"},
            {"set",
             "Change and register a channel's --keep or --expires",
             "CHANNEL",
             file,
             {"--keep", "--expires", "--root", "--token-file", "--json"},
             {},
             "shoal channel set camera/latest --keep 10"},
            {"assign",
             "Make the hosts with certain labels follow a channel",
             "CHANNEL",
             file,
             {"--label", "--root", "--token-file", "--json"},
             {},
             "shoal channel assign llm/prod --label gpu --label 'edge=*.json,small-*'"},
            {"diff",
             "List the files that differ between two releases",
             "CHANNEL@N",
             "The older release; the newer one follows it, and is the channel's latest by default",
             {"--token-file", "--json"},
             {},
             "shoal channel diff llm/prod@3 llm/staging@7"},
            {"renew",
             "Extend the validity of the current release, and of the root",
             "CHANNEL",
             file,
             {"--key", "--root", "--token-file", "--json"},
             {"--root-expires"},
             "shoal channel renew camera/latest"},
            {"list",
             "List the channels of the trackers",
             "[PREFIX]",
             "List only the names that begin with this",
             {"--tracker", "--token-file", "--json"},
             {},
             "shoal channel list -t http://t:1/announce"},
            {"remove",
             "Remove a channel from its trackers",
             "CHANNEL",
             file,
             {"--token-file", "--json"},
             {},
             "shoal channel remove camera/latest --token-file admin.token"},
            {"latest",
             "Verify and show the current release",
             "CHANNEL",
             file,
             {"--output", "--state", "--json"},
             {},
             "shoal channel latest camera/latest -o release.torrent"},
            {"status",
             "Show the releases, and the hosts that need attention",
             "CHANNEL",
             file,
             {"--token-file", "--json"},
             {},
             "shoal channel status camera/latest"},
            {"hosts",
             "List the hosts that follow a channel",
             "CHANNEL",
             file,
             {"--token-file", "--json"},
             {},
             "shoal channel hosts camera/latest --json"},
            {"forget",
             "Remove a host from a channel's host list",
             "CHANNEL",
             file,
             {"HOST", "--token-file", "--json"},
             {},
             "shoal channel forget camera/latest gpu4 --token-file admin.token"},
            {"log",
             "Show a channel's history",
             "CHANNEL",
             file,
             {"--token-file", "--json"},
             {},
             "shoal channel log camera/latest"},
            {"export",
             "Write the current release to a bundle for offline hosts",
             "CHANNEL",
             file,
             {"--output", "--token-file", "--json"},
             {},
             "shoal channel export camera/latest -o /mnt/usb/camera.bundle"},
            {"import",
             "Load a bundle into the daemon",
             "BUNDLE",
             "The file that 'export' wrote, or its http(s) URL",
             {"--content", "--rpc", "--json"},
             {"--rpc-auth", "--rpc-auth-file", "--rpc-token-file"},
             "shoal channel import /mnt/usb/camera.bundle --content /mnt/usb/today"}};
}

}  // namespace

void setup_channel(CLI::App& app) {
    auto [command, options] =
        add_command(app, "channel", "Create, register and inspect channels of releases", run_channel);
    std::vector<std::string> names;
    for (const ActionHelp& action : channel_actions()) names.push_back(action.name);
    std::vector<ActionHelp> actions = channel_actions();
    for (ActionHelp& action : actions)
        if (action.name != "sign" && action.name != "import") action.more_options.emplace_back("--fleet");
    add_actions(command, options.action, actions)->check(CLI::IsMember(names));
    command.add_option(
        "NAME", options.root.name,
        "The channel's name, such as camera/latest, or its file; 'create' takes only a name, and "
        "'import' takes a bundle. 'list' takes an optional prefix");
    command.add_option("HOST", options.host,
                       "The name or id of the host that 'forget' removes, or the second release of 'diff'");
    add_value(command, "--label", options.labels, "LABEL",
              "The hosts with this label follow the channel; repeatable, and the others stop. "
              "LABEL=GLOB,GLOB gives them only those files, and '' assigns it to no host");
    add_value(command, "--root", options.root.roots, "FILE",
              "Secret root key that signs the channel file; repeatable. With 'create', pass the public key "
              "of a signer who will run 'sign' later");
    add_value(command, "-k,--key", options.keys, "FILE",
              "Secret key with which 'renew' signs the head; in a fleet, the default is the operator's key");
    add_value(command, "--threshold", options.root.threshold, "NUMBER",
              "Number of root keys that must sign the channel file")
        ->default_str("1");
    add_value(command, "--publisher", options.root.publishers, "FILE",
              "Public key that may publish releases; repeatable");
    add_value(command, "--head", options.root.heads, "FILE",
              "Public key that may roll out and roll back; repeatable. Publishers can then only sign "
              "releases, unless they are also listed here");
    add_value(command, "-t,--tracker", options.root.trackers, "URL",
              "Announce URL of a tracker for the channel; repeatable");
    add_value(command, "--keep", options.root.keep, "NUMBER",
              "Number of releases that a follower keeps; this includes the current one")
        ->default_str("3");
    add_duration(command, "--expires", options.root.expires,
                 "Validity period of a release; 'renew' extends it")
        ->default_str("7d");
    add_duration(command, "--root-expires", options.root.root_expires, "Validity period of the channel file");
    add_value(command, "--after", options.root.after, "FILE",
              "Create the next version of this channel file; keys may change. --threshold, --keep and "
              "--expires default to its values");
    add_value(command, "--former-root", options.root.former_roots, "FILE",
              "With --after, a root key that is being removed, which must sign once more; repeatable. Pass "
              "its public key to sign later");
    add_value(command, "-o,--output", options.root.output, "FILE",
              "Output file; 'create' writes the channel file (default: NAME.channel), 'latest' the release's "
              "torrent, and 'export' the bundle (default: NAME.bundle)");
    add_value(command, "--state", options.state, "FILE",
              "File in which 'latest' records what it has seen; default: beside the channel file");
    add_value(
        command, "--admin-token-file,--token-file", options.token, "FILE",
        "Read a tracker token from this file; only its owner and group may have access. 'register', 'set', "
        "'remove' "
        "and 'forget' need an admin token; the other actions need a read token if the tracker requires one");
    add_value(command, "--content", options.content, "PATH",
              "Local copy of the release, for 'import'; the path is on the daemon's host, such as a "
              "removable disk");
    add_fleet_option(command, options.root.fleet);
    add_rpc_options(command, options.rpc, options.json);
    command.footer(
        "Examples:\n"
        "  shoal channel create a/b --root r.key --publisher p.pub -t http://t:1/announce\n"
        "  shoal channel status camera/latest");
}

}  // namespace shoal::client
