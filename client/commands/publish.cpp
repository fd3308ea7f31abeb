#include <chrono>
#include <cstdio>
#include <limits>

#include "client/channels/publish/assign.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/publish/publish.hpp"
#include "client/channels/publish/rollback.hpp"
#include "client/channels/publish/rollout.hpp"
#include "client/channels/publish/watch_directory.hpp"
#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/commands/remote_sources.hpp"
#include "client/output/print.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/dump_json.hpp"
#include "manifest/options/tree_options.hpp"
#include "sources/release_store.hpp"

namespace shoal::client {
namespace {

struct PublishCommand : PublishOptions {
    CommonOptions common;
    PublisherOptions publisher;
    torrentgen::TreeOptions tree;
    RemoteSourceOptions remote;
    SettleOptions settle;
    std::vector<std::string> labels;
    bool is_dry_run = false;
};

/// Uses the optional credentials of shoal-watch@.service where no option replaces them.
void add_service_credentials(PublisherOptions& options) {
    if (options.token.empty()) options.token = credential_file("shoal-watch.token");
    options.rpc = with_service_credentials(options.rpc);
}

NamedRelease fetch_promoted(const ReleaseReference& reference, const PublishCommand& options, Job& job) {
    if (options.seeding.seed_for)
        throw Error(ExitCode::kUsage, "--seed-for", "a promoted release is served by the hosts that have it");
    const std::filesystem::path token = token_file_or_default(options.publisher.token, options.common.fleet);
    return fetch_release(reference, options.common.fleet, job.warn(),
                         token.empty() ? "" : read_secret(token));
}

void assign_published(const PublisherOptions& signer, const std::vector<channel::HostRule>& rules, Job& job) {
    RootOptions root;
    root.name = signer.channel;
    root.fleet = signer.fleet;
    root.hosts = rules;
    assign_channel(root, signer.token.empty() ? "" : read_secret(signer.token), job.warn());
}

void run_publish(const PublishCommand& options) {
    run_job(options.common, [&](Job& job) {
        PublishOptions release = options;
        const std::string location = options.create.content;
        const auto promoted = ReleaseReference::parse(location);
        auto remote =
            sources::is_remote(location) ? sources::open_source(location, options.remote.s3, true) : nullptr;
        if ((remote || promoted) && options.watch)
            throw Error(ExitCode::kUsage, "--watch", "needs a local directory",
                        "publish it again when it has changed");
        release.create.content = remote || promoted ? "" : canonical_content(location);
        apply_tree_options(options.tree, release.create);
        std::optional<RemoteContent> listed;
        if (remote) listed = list_remote(std::move(remote), release.create, job);
        if (listed)
            release.create.source = sources::describe_store(location, options.remote.s3, listed->commit());
        release.seeding = seeding_options(options.common, options.seeding.seed_for);
        PublisherOptions signer = options.publisher;
        signer.fleet = options.common.fleet;
        if (options.watch) add_service_credentials(signer);
        if (!options.labels.empty()) release.hosts = parse_host_rules(options.labels);
        std::optional<NamedRelease> named;
        if (promoted) named = fetch_promoted(*promoted, options, job);
        signer = options.is_dry_run ? with_operator_keys(signer) : with_fleet_channel(signer, job.warn());
        if (release.hosts) release.assign = [&] { assign_published(signer, *release.hosts, job); };
        if (options.is_dry_run)
            release.dry_run = [&](const auto& changes) { print_changes(changes, options.common.json); };
        release.secrets = signer.keys;
        release.secrets.push_back(signer.token);
        if (options.watch)
            return watch_directory(options.create.content, signer, release, options.settle, job);
        const Publisher publisher(signer, Signs::kReleases, job.warn());
        if (named) return promote(publisher, release, *named, job);
        auto copy = listed ? listed->for_publish(options.remote.cache) : nullptr;
        if (copy) release.create.content = copy->content();
        publish(publisher, release, job, std::move(copy));
    });
}

struct RolloutCommand : RolloutOptions {
    PublisherOptions publisher;
    bool json = false;
};

WaitCalls printing_calls(const std::string& channel, std::int64_t release, bool json,
                         const StopSignal& stop) {
    const auto print_event = [channel, release, json](const RolloutEvent& event) {
        nlohmann::ordered_json out{{"event", event.name}, {"channel", channel}, {"release", release}};
        out.update(event.fields());
        fmt::print("{}\n", json ? dump_json(out) : event.text);
        std::fflush(stdout);
    };
    return {print_event, print_warning, print_error, [&stop](auto time) { return stop.wait_for(time); }};
}

/// Lets CHANNEL@N stand for the channel and the release.
template <typename Number>
void split_release(std::string& channel, Number& release) {
    const ReleaseReference named = ReleaseReference::of_channel(channel);
    channel = named.channel;
    if (named.number == 0) return;
    if (release != Number() && release != named.number)
        throw Error(ExitCode::kUsage, channel, "two different releases are named");
    release = named.number;
}

void run_rollout(const RolloutCommand& given) {
    RolloutCommand options = given;
    split_release(options.publisher.channel, options.release);
    if (options.release == 0)
        throw Error(ExitCode::kUsage, "RELEASE is required", "'shoal channel status' lists them");
    const StopSignal stop;
    const Publisher publisher(with_operator_keys(options.publisher), Signs::kHeads, print_warning);
    roll_out(publisher, options, printing_calls(publisher.root().name, options.release, options.json, stop),
             stop);
}

struct RollbackCommand : RollbackOptions {
    PublisherOptions publisher;
    bool json = false;
};

nlohmann::ordered_json rollback_json(const RolledBack& back) {
    using Json = nlohmann::ordered_json;
    return {{"channel", back.head.channel},
            {"release", back.head.release},
            {"before", back.from != 0 ? Json(back.from) : Json()},
            {"sequence", back.head.sequence},
            {"already", back.already}};
}

void print_rollback(const RolledBack& back) {
    fmt::print("{}rolled back: {} to release {} from {}\n", back.already ? "already " : "", back.head.channel,
               back.head.release,
               back.from != 0 ? std::to_string(back.from) : "a release revoked by a new root");
    if (back.already) fmt::print("an earlier job has returned the channel; --release goes back further\n");
    std::fflush(stdout);
}

void run_rollback(const RollbackCommand& given) {
    RollbackCommand options = given;
    split_release(options.publisher.channel, options.release);
    const StopSignal stop;
    const Publisher publisher(with_operator_keys(options.publisher), Signs::kHeads, print_warning);
    WaitCalls calls = printing_calls(publisher.root().name, 0, false, stop);
    if (!options.json) return roll_back(publisher, options, calls, print_rollback, stop);
    // The output is one document, also if the wait fails.
    nlohmann::ordered_json document;
    calls.on_event = [&](const RolloutEvent& event) {
        if (event.name == "result") document.update(event.fields());
    };
    const auto keep = [&](const RolledBack& back) { document = rollback_json(back); };
    try {
        roll_back(publisher, options, calls, keep, stop);
    } catch (const Error&) {
        if (!document.is_null()) print_json(document);
        throw;
    }
    print_json(document);
}

/// @param wait  null: the command always waits
void add_wait_options(CLI::App& command, WaitLimits& limits, bool* wait) {
    CLI::Option* const stop_at =
        add_value(command, "--stop-at", limits.stop_at, "HOSTS",
                  "Stop with exit code 7 if more hosts fail; a number, or a percentage such as 1%")
            ->capture_default_str();
    CLI::Option* const deadline =
        add_duration(command, "--deadline", limits.deadline,
                     "Stop with exit code 8 after this long, and list the missing hosts");
    CLI::Option* const unavailable =
        add_value(command, "--max-unavailable", limits.max_unavailable, "HOSTS",
                  "Do not wait for this many silent hosts; a number, or a percentage such as 1%")
            ->capture_default_str();
    command.add_flag("--retry", limits.retry, "Let hosts that have rejected the release try it again");
    if (wait == nullptr) return;
    command.add_flag(
        "--wait", *wait,
        "Wait until the hosts run the release; --stop-at, --max-unavailable and --deadline imply this");
    for (CLI::Option* const option : {stop_at, unavailable, deadline})
        option->each([wait](const std::string&) { *wait = true; });
}

void add_publisher_options(CLI::App& command, PublisherOptions& options) {
    command
        .add_option("CHANNEL", options.channel,
                    "The channel file, or the channel's name; a name works if NAME.channel is in the current "
                    "directory")
        ->required();
    add_value(command, "-k,--key", options.keys, "FILE",
              "Secret key to sign with; repeat it if releases and rollouts have separate keys. In a fleet, "
              "the default is the operator's key");
    add_value(command, "--admin-token-file,--token-file", options.token, "FILE",
              "Read a publisher or admin token for the trackers from this file; a manifest larger than 1 MiB "
              "needs one, and trackers may always require one");
    const OptionGroup group(command, "Local daemon");
    add_value(command, "--rpc", options.rpc.addresses, "HOST",
              "Loopback address or unix:PATH of the daemon on this host")
        ->default_str(remote::RpcAddress().name);
    add_value(command, "--rpc-auth", options.rpc.auth, "USER:PASSWORD",
              "Its credentials; prefer --rpc-auth-file or the variable SHOAL_RPC_AUTH");
    add_value(command, "--rpc-auth-file", options.rpc.auth_file, "FILE", "Read USER:PASSWORD from this file");
    add_value(command, "--rpc-token-file", options.rpc.token_file, "FILE",
              "Read a bearer token from this file");
}

}  // namespace

void setup_publish(CLI::App& app) {
    auto [command, options] =
        add_command(app, "publish", "Publish a file or directory as a channel's next release", run_publish);
    add_common_options(command, options.common);
    // A release is no SSL torrent: here the key is the publisher's.
    for (const char* name : {"--cert", "--key"}) command.remove_option(command.get_option(name));
    add_publisher_options(command, options.publisher);
    command
        .add_option("PATH", options.create.content,
                    "The file, directory or URL to publish; a URL begins with hf://, s3:// or https://. "
                    "CHANNEL@N promotes a release of another channel")
        ->required();
    add_tree_options(command, options.tree);
    add_value(command, "--note", options.note, "TEXT", "One-line description of the release");
    command.add_flag("--staged", options.staged,
                     "Let followers download it without switching; 'shoal rollout' switches them");
    command.add_flag("--no-daemon", options.no_daemon,
                     "Seed from this process even if a local daemon is running");
    add_duration(command, "--seed-for", options.seeding.seed_for,
                 "Seed from this process for this long; by default the local daemon seeds, or without one "
                 "this process does until the hosts run the release");
    add_wait_options(command, options.limits, &options.wait);
    command.get_option("--wait")->description(
        "Wait for the hosts even with --seed-for, or if none follows the channel yet; --stop-at, "
        "--max-unavailable and --deadline imply this");
    command.add_flag("--no-wait", options.no_wait,
                     "Do not wait for the hosts; the local daemon must then serve the release");
    command.add_flag("--watch", options.watch, "Keep publishing the directory as it changes")
        ->excludes("--seed-for", "--wait", "--stop-at", "--deadline", "--max-unavailable", "--retry")
        ->excludes("--from-list", "--allow-open");
    add_value(command, "--label", options.labels, "LABEL",
              "Assign the channel to the hosts with this label; repeatable. See 'shoal help channel assign'")
        ->excludes("--watch");
    command
        .add_flag("--dry-run", options.is_dry_run, "Only list the files that differ from the current release")
        ->excludes("--watch");
    add_duration(command, "--settle", options.settle.time,
                 "Publish a watched file once it is closed and unchanged for this long")
        ->needs("--watch");
    command
        .add_flag("--settle-all", options.settle.all,
                  "Publish only when the whole directory has settled, as a checkpoint of several files needs")
        ->needs("--watch");
    add_duration(command, "--settle-unseen", options.settle.unseen,
                 "Settle time for files whose writers cannot be seen: those of other users, and on network "
                 "file systems")
        ->needs("--watch");
    add_value(command, "--max-delete", options.max_delete, "NUMBER",
              "Refuse a release that removes more files than this")
        ->check(CLI::Range(0, std::numeric_limits<int>::max()).description(""));
    add_remote_source_options(command, options.remote);
    show_in_help(command, {"--key", "--watch", "--staged", "--no-wait", "--json"});
    command.footer(
        "Examples:\n  shoal publish llm/prod ./model --deadline 30m\n"
        "  shoal publish camera/latest /data/clips --key camera.key --watch");
}

void setup_rollout(CLI::App& app) {
    auto [command, options] =
        add_command(app, "rollout", "Switch a channel's followers to a release in waves", run_rollout);
    add_fleet_option(command, options.publisher.fleet);
    add_publisher_options(command, options.publisher);
    command.add_option("RELEASE", options.release,
                       "The release number; 'shoal publish --staged' prints it. CHANNEL@N names it too");
    add_value(command, "--waves", options.waves, "LIST",
              "Waves, as labels and percentages of hosts; each wave includes the earlier ones")
        ->capture_default_str();
    command
        .add_flag("--staged", options.staged,
                  "Only wait until all followers have downloaded it; none switches yet")
        ->excludes("--waves");
    add_duration(command, "--soak", options.soak, "Time to watch for failures after each wave");
    add_wait_options(command, options, nullptr);
    command.add_flag("--json", options.json, "Print events as JSON, one per line");
    show_in_help(command, {"--key", "--waves", "--staged", "--soak", "--stop-at", "--deadline", "--json"});
    command.footer(
        "The exit code is 7 if failed hosts stopped it, and 8 if the deadline passed.\n"
        "Examples:\n"
        "  shoal rollout camera/latest 43 --key camera.key --waves label=canary,10%,100%\n"
        "  shoal rollout camera/latest 43 --key camera.key --soak 10m --stop-at 2");
}

void setup_rollback(CLI::App& app) {
    auto [command, options] =
        add_command(app, "rollback", "Return a channel to an earlier release", run_rollback);
    add_fleet_option(command, options.publisher.fleet);
    add_publisher_options(command, options.publisher);
    add_value(command, "--release", options.release, "NUMBER",
              "Release to return to; default: the last one that the fleet used successfully");
    add_wait_options(command, options, &options.wait);
    command.add_flag("--json", options.json, "Print the result as JSON");
    show_in_help(command, {"--key", "--release", "--wait", "--json"});
    command.footer(
        "Followers that still have the release switch without a download.\n"
        "Examples:\n"
        "  shoal rollback camera/latest --key camera.key\n"
        "  shoal rollback camera/latest --release 41 --key camera.key");
}

}  // namespace shoal::client
