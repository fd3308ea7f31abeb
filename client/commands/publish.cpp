#include <cstdio>

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/print.hpp"
#include "client/publish/publish.hpp"
#include "client/publish/rollback.hpp"
#include "client/publish/rollout.hpp"
#include "manifest/options/tree_options.hpp"

namespace shoal::client {
namespace {

struct PublishCommand : PublishOptions {
    CommonOptions common;
    PublisherOptions publisher;
    torrentgen::TreeOptions tree;
};

void run_publish(const PublishCommand& options) {
    run_job(options.common, [&](Job& job) {
        const Publisher publisher(options.publisher, Signs::kReleases, job.warn());
        PublishOptions release = options;
        release.create.content = canonical_content(options.create.content);
        apply_tree_options(options.tree, torrentgen::Selects::kTree, release.create);
        release.secrets = options.publisher.keys;
        release.secrets.push_back(options.publisher.token);
        release.seeding = seeding_options(options.common, options.seeding.seed_for);
        publish(publisher, release, job);
    });
}

struct RolloutCommand : RolloutOptions {
    PublisherOptions publisher;
    bool json = false;
};

void run_rollout(const RolloutCommand& options) {
    const StopSignal stop;
    const Publisher publisher(options.publisher, Signs::kHeads, print_warning);
    const auto print_event = [&](const RolloutEvent& event) {
        nlohmann::ordered_json out{
            {"event", event.name}, {"channel", publisher.root().name}, {"release", options.release}};
        for (const auto& [name, count] : event.counts) out[name] = count;
        fmt::print("{}\n", options.json ? out.dump() : event.text);
        std::fflush(stdout);
    };
    roll_out(publisher, options, print_event, print_warning, stop);
}

struct RollbackOptions {
    PublisherOptions publisher;
    std::optional<std::int64_t> release;
    bool json = false;
};

void run_rollback(const RollbackOptions& options) {
    const auto print_result = [&](const RolledBack& back) {
        if (options.json) {
            using Json = nlohmann::ordered_json;
            return print_json(Json{{"channel", back.head.channel},
                                   {"release", back.head.release},
                                   {"before", back.after ? Json(*back.after) : Json()},
                                   {"sequence", back.head.sequence},
                                   {"already", back.already}});
        }
        fmt::print("{}back: {} release {}, after {}\n", back.already ? "already " : "", back.head.channel,
                   back.head.release,
                   back.after ? std::to_string(*back.after) : "one that a new root took away");
        if (back.already)
            fmt::print("the last call did it, and was cut off; another one goes back further\n");
    };
    roll_back(Publisher(options.publisher, Signs::kHeads, print_warning), options.release, print_result,
              print_warning);
}

void add_publisher_options(CLI::App& command, PublisherOptions& options) {
    command
        .add_option("CHANNEL", options.channel, "The channel's file, or its name where NAME.channel is here")
        ->required();
    add_value(command, "-k,--key", options.keys, "FILE",
              "The secret key of a publisher; again for another one, where releases and heads have keys "
              "of their own")
        ->required();
    add_value(command, "--admin-token-file,--token-file", options.token, "FILE",
              "A token of the trackers: a publisher's, or the admin's. A manifest of more than 1 MiB needs "
              "one, and trackers may ask for it");
}

}  // namespace

void setup_publish(CLI::App& app) {
    auto [command, options] =
        add_command(app, "publish", "Make content a channel's current release, and serve it", run_publish);
    add_common_options(command, options.common);
    // A release is no SSL torrent: here the key is the publisher's.
    for (const char* name : {"--cert", "--key"}) command.remove_option(command.get_option(name));
    add_publisher_options(command, options.publisher);
    command.add_option("PATH", options.create.content, "The file or folder to publish")->required();
    add_tree_options(command, options.tree, true);
    add_value(command, "--note", options.note, "TEXT", "A line for people");
    command.add_flag("--staged", options.staged,
                     "Followers fetch it, and wait with the switch for 'shoal rollout'");
    command.add_flag("--no-daemon", options.no_daemon,
                     "Serve it from here, though this machine has a daemon");
    add_duration(
        command, "--seed-for", options.seeding.seed_for,
        "Serve it from here, and stop after this long; without it the daemon of this machine does, or "
        "we until all followers have it");
    show_in_help(command, {"--key", "--exclude", "--note", "--staged", "--seed-for", "--listen", "--limit-up",
                           "--json", "--quiet"});
    command.footer(
        "Examples:\n  shoal publish camera-latest.channel /data/today --key camera.key\n"
        "  shoal publish camera/latest /data/today --key camera.key --note 'new lens'");
}

void setup_rollout(CLI::App& app) {
    auto [command, options] =
        add_command(app, "rollout", "Have a channel's followers switch to a release in waves", run_rollout);
    add_publisher_options(command, options.publisher);
    command.add_option("RELEASE", options.release, "Its number; 'shoal publish --staged' has told it")
        ->required();
    add_value(command, "--waves", options.waves, "LIST",
              "Who switches first: labels and shares of the hosts, each wave with those before it")
        ->capture_default_str();
    command
        .add_flag("--staged", options.staged,
                  "Only have all followers fetch it, and wait for that: none switches before the next call")
        ->excludes("--waves");
    add_duration(command, "--soak", options.soak, "Wait so long after each wave, and look for failures");
    add_value(command, "--stop-at", options.stop_at, "HOSTS",
              "Where more hosts of a wave than this fail, all go back: 1% of them, or a number")
        ->capture_default_str();
    add_duration(command, "--deadline", options.deadline, "Give up after this, and name who is missing");
    command.add_flag("--json", options.json, "Print one JSON object a line");
    show_in_help(command, {"--key", "--waves", "--staged", "--soak", "--stop-at", "--deadline", "--json"});
    command.footer(
        "Exit code 7: stopped by failures; 8: the deadline has passed.\n"
        "Examples:\n"
        "  shoal rollout camera/latest 43 --key camera.key --waves label=canary,10%,100%\n"
        "  shoal rollout camera/latest 43 --key camera.key --soak 10m --stop-at 2");
}

void setup_rollback(CLI::App& app) {
    auto [command, options] =
        add_command(app, "rollback", "Make an older release a channel's current one again", run_rollback);
    add_publisher_options(command, options.publisher);
    add_value(command, "--release", options.release, "NUMBER",
              "Which one; without it: the one before the current one");
    command.add_flag("--json", options.json, "Print one JSON document");
    show_in_help(command, {"--key", "--release", "--json"});
    command.footer(
        "Followers keep older releases: they switch at once, without a download.\n"
        "Examples:\n"
        "  shoal rollback camera/latest --key camera.key\n"
        "  shoal rollback camera/latest --release 41 --key camera.key");
}

}  // namespace shoal::client
