#include "client/commands/publish.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <ctime>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "channel/release_manifest.hpp"
#include "client/channels/rollout_waves.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/publisher.hpp"
#include "client/commands/release_content.hpp"
#include "client/commands/seeding.hpp"
#include "client/content/chunk_reuse.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/source_check.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "manifest/options/tree_options.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

struct PublishOptions {
    CommonOptions common;
    PublisherOptions publisher;
    fs::path content;
    torrentgen::TreeOptions tree;
    std::string note;
    bool staged = false;
    bool alone = false;
    std::optional<std::chrono::milliseconds> seed_for;
};

/// What comes after the current release.
struct Next {
    channel::Release release;
    std::int64_t sequence = 1;
    std::optional<channel::ReleaseName> everybodys;  ///< what followers have; none: nothing yet
    std::optional<channel::InfoHash> torrent;        ///< of that
};

Next next_release(const PublishOptions& options, const Publisher& publisher,
                  const std::optional<CurrentHead>& current, const std::string& manifest) {
    Next next;
    channel::Release& release = next.release;
    release.channel = publisher.root().name;
    release.note = options.note;
    std::optional<channel::ReleaseName> before;
    if (current) {
        next.sequence = current->said.head.head.sequence + 1;
        release.number = current->said.head.head.release + 1;
        before = next.everybodys = current->everybodys();
        next.torrent = current->said.head.head.info_hash;
    }
    try {
        const ChannelTrackers::History history = publisher.trackers().history();
        // After a rollback the current one is not the newest.
        for (const ChannelTrackers::Kept& kept : history.releases)
            release.number = std::max(release.number, kept.name.number + 1);
        if (!current) {
            next.sequence = history.sequence + 1;
            before = history.last;
            if (history.sequence > 0) next.everybodys = before;
            if (next.everybodys && options.staged)
                next.torrent = publisher.trackers().package(*next.everybodys).release.release.info_hash_v1;
        }
    } catch (const Error& failure) {
        if (!current || current->at_trackers || failure.code() != ExitCode::kNoPeer) throw;
    }
    if (before) release.previous = before->digest;
    channel::describe(manifest, release);
    return next;
}

enum class Outcome {
    kNew,
    kThere,    ///< it was the current release before, or waited for a head
    kSwitched  ///< it was staged, and is everybody's now
};

/// @param sequence  of its head; none: it waits for one
/// @param to_fetch  what a machine with the release before has to fetch; none: that is not known
void tell(const PublishOptions& options, const ContentFacts& facts, const ReleaseContent& content,
          const channel::Release& release, std::optional<std::int64_t> sequence, Outcome outcome,
          std::optional<std::uint64_t> to_fetch = {}) {
    if (options.common.json) {
        const char* const event = outcome == Outcome::kNew     ? "published"
                                  : outcome == Outcome::kThere ? "published_already"
                                                               : "switched";
        nlohmann::ordered_json out{
            {"event", event},
            {"name", facts.name},
            {"info_hash", facts.info_hash},
            {"channel", release.channel},
            {"release", release.number},
            {"sequence", sequence ? nlohmann::ordered_json(*sequence) : nlohmann::ordered_json()},
            {"snapshot", content.source_is_free()}};
        if (to_fetch) out["to_fetch"] = *to_fetch;
        fmt::print("{}\n", out.dump());
        std::fflush(stdout);
    } else if (!options.common.quiet) {
        fmt::print("{}published: {} release {}{}\n", outcome == Outcome::kNew ? "" : "already ",
                   release.channel, release.number,
                   outcome == Outcome::kSwitched ? ", staged until now: all switch to it" : "");
        if (to_fetch)
            fmt::print("{} of {} are new to machines with the release before\n", format_size(*to_fetch),
                       format_size(static_cast<std::uint64_t>(release.size)));
        if (!sequence)
            fmt::print("it waits for 'shoal rollout {} {}', with a key that may\n", release.channel,
                       release.number);
        std::fflush(stdout);
    }
}

/// What followers have to fetch; nothing where that cannot be told.
std::optional<std::uint64_t> to_fetch_after(const std::optional<CurrentHead>& current,
                                            const std::string& manifest) {
    if (!current || current->manifest.empty()) return std::nullopt;
    try {
        return bytes_to_fetch(manifest, current->manifest);
    } catch (const Error&) {  // nobody has signed the manifest that the tracker sent: it holds nothing up
        return std::nullopt;
    }
}

/// What is the current release afterwards.
SaidHead publish(const PublishOptions& options, const Publisher& publisher, const std::string& manifest,
                 const ContentFacts& facts, ReleaseContent& content) {
    // Without a daemon we tell the DHT and peers ourselves, while we serve the content.
    const bool others = !options.common.no_dht;
    auto current = publisher.current();
    // Where an earlier run was killed after it had published: the same command only seeds.
    if (current && current->said.release &&
        channel::manifest_problem(current->said.release->release, manifest).empty()) {
        SaidHead said = std::move(current->said);
        const channel::Head& head = said.head.head;
        const bool old = head.expires - publisher.root().lifetime / 2 < std::time(nullptr);
        const bool switches = head.staged() && !options.staged;
        // Followers would begin to doubt an old one, and trackers may find one too old that they never had.
        if (old || switches || !current->at_trackers) {
            std::optional<channel::Wave> wave = head.wave;
            std::optional<channel::InfoHash> torrent = head.info_hash;
            if (switches) {
                wave = channel::Wave{channel::kBuckets, {}, wave->others};
                torrent = said.release->release.info_hash_v1;
            }
            const channel::SignedHead again =
                publisher.sign(head.sequence + 1, head.newest(), std::move(wave), torrent);
            if (current->at_trackers)
                publisher.point(again);
            else
                publisher.publish({again, *said.release, manifest}, others);
            said.head = again;
        }
        tell(options, facts, content, said.release->release, said.head.head.sequence,
             switches ? Outcome::kSwitched : Outcome::kThere);
        return said;
    }
    const auto to_fetch = to_fetch_after(current, manifest);
    const Next next = next_release(options, publisher, current, manifest);
    const channel::SignedRelease made = publisher.sign(next.release);
    std::optional<channel::Wave> wave;
    if (options.staged) wave = channel::Wave{0, {}, next.everybodys};
    const auto& torrent = options.staged ? next.torrent : next.release.info_hash_v1;
    SaidHead said{publisher.sign(next.sequence, made.name(), std::move(wave), torrent), made};
    content.require_unchanged();
    publisher.publish({said.head, made, manifest}, others);
    tell(options, facts, content, made.release, next.sequence, Outcome::kNew, to_fetch);
    return said;
}

/// The same without a head, which others sign: the trackers keep the release until then.
void offer(const PublishOptions& options, const Publisher& publisher, const std::string& manifest,
           const ContentFacts& facts, ReleaseContent& content) {
    const auto current = publisher.current();
    if (current && current->said.release &&
        channel::manifest_problem(current->said.release->release, manifest).empty())
        return tell(options, facts, content, current->said.release->release, current->said.head.head.sequence,
                    Outcome::kThere);
    // Where an earlier run was killed after it.
    const std::vector<ChannelTrackers::Kept> kept = publisher.trackers().releases();
    if (!kept.empty()) {
        const channel::Package newest = publisher.trackers().package(kept.back().name);
        if (channel::manifest_problem(newest.release.release, manifest).empty())
            return tell(options, facts, content, newest.release.release, std::nullopt, Outcome::kThere);
    }
    const channel::SignedRelease made =
        publisher.sign(next_release(options, publisher, current, manifest).release);
    content.require_unchanged();
    publisher.trackers().offer(made, manifest);
    tell(options, facts, content, made.release, std::nullopt, Outcome::kNew,
         to_fetch_after(current, manifest));
}

/// Says when all known followers have the release.
std::function<bool()> until_all_have(const Publisher& publisher, const channel::Head& head) {
    // A tracker that is away for a while is not worth a warning each second.
    const auto trackers = std::make_shared<const ChannelTrackers>(publisher.trackers().without_warnings());
    return [trackers, head] {
        try {
            const std::int64_t now = std::time(nullptr);
            return all_have(read_hosts(trackers->ask("hosts"), now), head.release, head.sequence, now);
        } catch (const Error&) {
            return false;
        }
    };
}

void run_publish(const PublishOptions& options) {
    StopSignal stop;
    Report report(options.common.json, options.common.quiet);
    ContentFacts facts;
    try {
        const auto warn = [&](const std::string& warning) { report.warning(facts, warning); };
        const Publisher publisher(options.publisher, Signs::kReleases, warn);
        if (!is_there(options.content)) throw file_error(options.content.string(), ENOENT);
        manifest::CreateOptions create;
        create.content = fs::canonical(options.content);
        create.trackers = {publisher.root().trackers};
        create.chunk_index = true;
        facts.name = create.content.filename().string();
        apply_tree_options(options.tree, torrentgen::Selects::kTree, create);
        // Publishing changes these, so content that included them would never be the same twice.
        create.ignore = {publisher.beside(".said"), publisher.beside(".seen"), publisher.beside(".back")};
        std::vector<fs::path> secrets = options.publisher.keys;
        secrets.push_back(options.publisher.token);
        SourceCheck(secrets).run(manifest::walk_content(create.content, manifest::walk_options(create)),
                                 warn);
        ReleaseContent content(create, warn);
        const auto created = manifest::create_manifest(create, [&](const manifest::CreateProgress& progress) {
            report.checking(facts, progress.bytes_done, progress.bytes_total);
            return !stop.requested();
        });
        for (const std::string& warning : created.warnings) report.warning(facts, warning);
        facts = facts_of(created.bytes, create.content.string());
        content.watch(manifest::parse_manifest(created.bytes, facts.name));
        // Before anybody hears of it, so that who follows here too finds it.
        const bool daemon = !options.seed_for && !options.alone &&
                            content.hand_over(created.bytes, publisher.root().name, stop);
        std::optional<SaidHead> said;
        if (publisher.signs_heads())
            said = publish(options, publisher, created.bytes, facts, content);
        else
            offer(options, publisher, created.bytes, facts, content);
        if (daemon) {
            if (!content.source_is_free() && !options.common.json && !options.common.quiet)
                fmt::print("the daemon serves {}: leave it unchanged until the followers have it\n",
                           printable(content.path().string()));
            return content.published(publisher.root().name, static_cast<std::size_t>(publisher.root().keep));
        }
        SeedingOptions seeding{created.bytes, content.path(), options.seed_for};
        seeding.watch = content.watched();
        if (said) {
            seeding.items = publisher.items_of(*said);
            if (!options.seed_for) seeding.enough = until_all_have(publisher, said->head.head);
        }
        seed_until_stopped(options.common, seeding, facts, report, stop);
    } catch (const Error& error) {
        report.failed(facts, error);
        throw;
    }
}

}  // namespace

void setup_publish(CLI::App& app) {
    auto options = std::make_shared<PublishOptions>();
    CLI::App* command =
        app.add_subcommand("publish", "Make content a channel's current release, and serve it");
    add_common_options(*command, options->common);
    // A release is no SSL torrent: here the key is the publisher's.
    for (const char* name : {"--cert", "--key"}) command->remove_option(command->get_option(name));
    add_publisher_options(*command, options->publisher);
    command->add_option("PATH", options->content, "The file or folder to publish")->required();
    add_tree_options(*command, options->tree, true);
    command->add_option("--note", options->note, "A line for people")->type_name("TEXT");
    command->add_flag("--staged", options->staged,
                      "Followers fetch it, and wait with the switch for 'shoal rollout'");
    command->add_flag("--no-daemon", options->alone, "Serve it from here, though this machine has a daemon");
    add_duration(
        *command, "--seed-for", options->seed_for,
        "Serve it from here, and stop after this long; without it the daemon of this machine does, or "
        "we until all followers have it");
    show_in_help(*command, {"--key", "--exclude", "--note", "--staged", "--seed-for", "--listen",
                            "--limit-up", "--json", "--quiet"});
    command->group(kChannelCommands);
    command->footer(
        "Examples:\n  shoal publish camera-latest.channel /data/today --key camera.key\n"
        "  shoal publish camera/latest /data/today --key camera.key --note 'new lens'");
    command->callback([options] { run_publish(*options); });
}

}  // namespace shoal::client
