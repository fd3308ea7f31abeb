#include "client/publish/publish.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <memory>
#include <utility>

#include "channel/release_manifest.hpp"
#include "client/content/chunk_reuse.hpp"
#include "client/content/source_check.hpp"
#include "client/publish/release_content.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

using Outcome = Published::Outcome;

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
        const ChannelTrackers::History history = publisher.history();
        // After a rollback the current one is not the newest.
        for (const channel::ReleaseName& kept : history.releases)
            release.number = std::max(release.number, kept.number + 1);
        if (!current) {
            next.sequence = history.sequence + 1;
            before = history.last;
            if (history.sequence > 0) next.everybodys = before;
            if (next.everybodys && options.staged) next.torrent = publisher.torrent_of(*next.everybodys);
        }
    } catch (const Error& failure) {
        if (!current || current->at_trackers || failure.code() != ExitCode::kNoPeer) throw;
    }
    if (before) release.previous = before->digest;
    channel::describe(manifest, release);
    return next;
}

Published result_of(Outcome outcome, const channel::Release& release, std::optional<std::int64_t> sequence,
                    std::optional<std::uint64_t> to_fetch = {}) {
    return {outcome,  release.channel, release.number, static_cast<std::uint64_t>(release.size),
            sequence, to_fetch};
}

bool is_current(const std::optional<CurrentHead>& current, const std::string& manifest) {
    return current && current->said.release &&
           channel::manifest_problem(current->said.release->release, manifest).empty();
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

/// @param said  is set to the current release afterwards
Published make_current(const PublishOptions& options, const Publisher& publisher, const std::string& manifest,
                       ReleaseContent& content, SaidHead& said) {
    // Without a daemon we tell the DHT and peers ourselves, while we serve the content.
    const bool others = options.seeding.profile.dht;
    auto current = publisher.current();
    // Where an earlier run was killed after it had published: the same command only seeds.
    if (is_current(current, manifest)) {
        said = std::move(current->said);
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
        return result_of(switches ? Outcome::kSwitched : Outcome::kThere, said.release->release,
                         said.head.head.sequence);
    }
    const auto to_fetch = to_fetch_after(current, manifest);
    const Next next = next_release(options, publisher, current, manifest);
    const channel::SignedRelease made = publisher.sign(next.release);
    std::optional<channel::Wave> wave;
    if (options.staged) wave = channel::Wave{0, {}, next.everybodys};
    const auto& torrent = options.staged ? next.torrent : next.release.info_hash_v1;
    said = {publisher.sign(next.sequence, made.name(), std::move(wave), torrent), made};
    content.require_unchanged();
    publisher.publish({said.head, made, manifest}, others);
    return result_of(Outcome::kNew, made.release, next.sequence, to_fetch);
}

/// The same without a head, which others sign: the trackers keep the release until then.
Published offer(const PublishOptions& options, const Publisher& publisher, const std::string& manifest,
                ReleaseContent& content) {
    const auto current = publisher.current();
    if (is_current(current, manifest))
        return result_of(Outcome::kThere, current->said.release->release, current->said.head.head.sequence);
    // Where an earlier run was killed after it.
    const std::vector<channel::ReleaseName> kept = publisher.history().releases;
    if (!kept.empty()) {
        const channel::Package newest = publisher.trackers().package(kept.back());
        if (channel::manifest_problem(newest.release.release, manifest).empty())
            return result_of(Outcome::kThere, newest.release.release, std::nullopt);
    }
    const channel::SignedRelease made =
        publisher.sign(next_release(options, publisher, current, manifest).release);
    content.require_unchanged();
    publisher.trackers().offer(made, manifest);
    return result_of(Outcome::kNew, made.release, std::nullopt, to_fetch_after(current, manifest));
}

/// Says when all known followers have the release, but not within the first ten seconds.
std::function<bool()> until_all_have(const Publisher& publisher, const channel::Head& head) {
    // A tracker that is away for a while is not worth a warning each second.
    const auto trackers = std::make_shared<const ChannelTrackers>(publisher.trackers().without_warnings());
    return [trackers, head, earliest = std::chrono::steady_clock::now() + std::chrono::seconds(10)] {
        if (std::chrono::steady_clock::now() < earliest) return false;
        try {
            const std::int64_t now = std::time(nullptr);
            return all_have(read_hosts(trackers->ask("hosts"), now), head.release, head.sequence, now);
        } catch (const Error&) {
            return false;
        }
    };
}

}  // namespace

void publish(const Publisher& publisher, const PublishOptions& options, Job& job) {
    const channel::Root& root = publisher.root();
    manifest::CreateOptions create = options.create;
    create.trackers = {root.trackers};
    create.chunk_index = true;
    // Publishing changes these, so content that included them would never be the same twice.
    create.ignore = {publisher.beside(".said"), publisher.beside(".seen"), publisher.beside(".back")};
    job.facts.name = create.content.filename().string();
    SourceCheck(options.secrets)
        .run(manifest::walk_content(create.content, manifest::walk_options(create)), job.warn());
    ReleaseContent content(create, job.warn());
    const auto created = manifest::create_manifest(create, job.on_hashed());
    for (const std::string& warning : created.warnings) job.report.warning(job.facts, warning);
    const manifest::Manifest manifest = manifest::parse_manifest(created.bytes, create.content.string());
    job.facts = facts_of(manifest);
    content.watch(manifest);
    // Before anybody hears of it, so that who follows here too finds it.
    const bool daemon = !options.seeding.seed_for && !options.no_daemon &&
                        content.hand_over(created.bytes, root.name, job.stop);
    std::optional<SaidHead> said;
    Published result = publisher.signs_heads()
                           ? make_current(options, publisher, created.bytes, content, said.emplace())
                           : offer(options, publisher, created.bytes, content);
    result.snapshot = content.source_is_free();
    job.report.published(job.facts, result);
    if (daemon) {
        if (!result.snapshot)
            job.report.tell(
                fmt::format("the daemon serves {}: leave it unchanged until the followers have it",
                            printable(content.path().string())));
        return content.published(root.name, static_cast<std::size_t>(root.keep));
    }
    SeedingOptions seeding = options.seeding;
    if (said && !seeding.seed_for) seeding.enough = until_all_have(publisher, said->head.head);
    seed_until_stopped({created.bytes, content.path(), content.watched()}, seeding, job,
                       said ? publisher.items_of(*said) : std::vector<std::string>());
}

}  // namespace shoal::client
