#include "client/publish/publish.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <memory>
#include <set>
#include <utility>

#include "channel/release_manifest.hpp"
#include "client/content/chunk_reuse.hpp"
#include "client/content/source_check.hpp"
#include "client/publish/source_record.hpp"
#include "common/text/hex.hpp"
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

/// Signs the head again if it is old, ends its staging, or did not reach the trackers. They may find a head
/// too old that they never had.
void refresh_head(const Publisher& publisher, CurrentHead& current, bool switches,
                  const std::string& manifest, bool others) {
    SaidHead& said = current.said;
    const channel::Head& head = said.head.head;
    const bool old = head.expires - publisher.root().lifetime / 2 < std::time(nullptr);
    if (!old && !switches && current.at_trackers) return;
    std::optional<channel::Wave> wave = head.wave;
    std::optional<channel::InfoHash> torrent = head.info_hash;
    if (switches) {
        wave = channel::Wave{channel::kBuckets, {}, wave->others};
        torrent = said.release->release.info_hash_v1;
    }
    const channel::SignedHead again =
        publisher.sign(head.sequence + 1, head.newest(), std::move(wave), torrent);
    if (current.at_trackers)
        publisher.point(again);
    else
        current.at_trackers = publisher.publish({again, *said.release, manifest}, others);
    said.head = again;
}

/// @param said  is set to the current release afterwards
Published make_current(const PublishOptions& options, const Publisher& publisher, const std::string& manifest,
                       ReleaseContent& content, SaidHead& said) {
    // Without a daemon we tell the DHT and peers ourselves, while we serve the content.
    const bool others = options.seeding.profile.dht;
    auto current = publisher.current();
    // Where an earlier run was killed after it had published: the same command only seeds.
    if (is_current(current, manifest)) {
        const bool switches = current->said.head.head.staged() && !options.staged;
        refresh_head(publisher, *current, switches, manifest, others);
        said = std::move(current->said);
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

bool has_padding(const std::string& manifest) {
    const auto files = manifest::parse_manifest(manifest, "the release").files;
    return std::any_of(files.begin(), files.end(), [](const manifest::FileEntry& file) { return file.pad; });
}

/// Returns the manifest of `release` if it has the created content, and otherwise an empty string.
/// @param manifest  of `release`; empty: unknown
std::string manifest_if_same(const channel::Release& release, const std::string& manifest,
                             const manifest::CreateOptions& create, const manifest::CreatedManifest& created,
                             const Job& job) {
    if (static_cast<std::uint64_t>(release.size) != created.total_size) return {};
    const bool known = !manifest.empty() && channel::manifest_problem(release, manifest).empty();
    // The chunk index may differ, because its sizes depend on earlier releases.
    if (release.info_hash_v1 == from_hex<20>(created.info_hash_v1)) return known ? manifest : std::string();
    if (!has_padding(created.bytes) || (known && has_padding(manifest))) return {};
    std::string unpadded = manifest::create_manifest(create, job.on_hashed()).bytes;
    return channel::manifest_problem(release, unpadded).empty() ? std::move(unpadded) : std::string();
}

/// Stamps the files of the source, except those that are open for writing: a write through a mapping need not
/// change the stamp.
SourceStamps stamp_source(const manifest::Walk& walk, const std::vector<std::string>& open) {
    SourceStamps stamps;
    const std::set<std::string> written(open.begin(), open.end());
    for (const manifest::WalkedFile& file : walk.files)
        if (const auto stamp = source_stamp(file.on_disk); stamp && !written.contains(file.on_disk))
            stamps.files[file.path] = *stamp;
    return stamps;
}

}  // namespace

manifest::CreateOptions release_options(const Publisher& publisher, const PublishOptions& options) {
    manifest::CreateOptions create = options.create;
    create.trackers = {publisher.root().trackers};
    create.chunk_index = true;
    // Publishing changes these, so content that included them would never be the same twice.
    for (const char* ending : {".said", ".seen", ".back", ".hashes"})
        create.ignore.push_back(publisher.beside(ending));
    return create;
}

std::string manifest_to_publish(const Publisher& publisher, const manifest::CreateOptions& create,
                                const manifest::CreatedManifest& created, const Job& job, bool offline_too) {
    if (created.total_size <= manifest::kDefaultPieceSize) return created.bytes;  // it has only one layout
    std::string same;
    const auto current = publisher.current();
    if (current && current->said.release && (offline_too || !current->manifest.empty()))
        same = manifest_if_same(current->said.release->release, current->manifest, create, created, job);
    if (same.empty() && !publisher.signs_heads()) {
        if (const auto kept = publisher.history().releases; !kept.empty()) {
            const channel::Package newest = publisher.trackers().package(kept.back());
            same = manifest_if_same(newest.release.release, newest.manifest, create, created, job);
        }
    }
    return same.empty() ? created.bytes : same;
}

Announced announce_release(const Publisher& publisher, const PublishOptions& options,
                           const std::string& manifest, ReleaseContent& content, Job& job) {
    job.facts = facts_of(manifest::parse_manifest(manifest, job.facts.name));
    Announced announced;
    // Before anybody hears of it, so that who follows here too finds it.
    announced.by_daemon = !options.seeding.seed_for && !options.no_daemon &&
                          content.hand_over(manifest, publisher.root().name, job.stop);
    Published result = publisher.signs_heads()
                           ? make_current(options, publisher, manifest, content, announced.said.emplace())
                           : offer(options, publisher, manifest, content);
    result.snapshot = content.source_is_free();
    job.report.published(job.facts, result);
    return announced;
}

std::optional<CurrentHead> renew_head(const Publisher& publisher, const PublishOptions& options,
                                      const std::string& manifest) {
    auto current = publisher.current();
    if (current && (current->at_trackers || is_current(current, manifest)))
        refresh_head(publisher, *current, false, manifest, options.seeding.profile.dht);
    return current;
}

void publish(const Publisher& publisher, const PublishOptions& options, Job& job) {
    const channel::Root& root = publisher.root();
    manifest::CreateOptions create = release_options(publisher, options);
    job.facts.name = create.content.filename().string();
    const manifest::Walk walk = manifest::walk_content(create.content, manifest::walk_options(create));
    SourceStamps stamps = stamp_source(walk, SourceCheck(options.secrets).run(walk, job.warn()));
    SourceRecord record(publisher.beside(".hashes"));
    ReleaseContent content(
        create, job.warn(), [&] { return publisher.local_daemon(); },
        [&](const manifest::WalkedFile& file) { return record.unchanged_copy(file); });
    const auto forget_changed = [&] {
        bool any = false;
        for (const manifest::WalkedFile& file : walk.files)
            if (const auto before = stamps.files.find(file.path);
                before != stamps.files.end() && source_stamp(file.on_disk) != before->second) {
                stamps.files.erase(before);
                any = true;
            }
        return any;
    };
    forget_changed();
    auto created = record.hash(create, stamps, job.on_hashed());
    // Cached hashes would not show a write between the stamps and the walk that hashing began with.
    if (content.path() == options.create.content && forget_changed())
        created = record.hash(create, stamps, job.on_hashed());
    for (const std::string& warning : created.warnings) job.report.warning(job.facts, warning);
    content.watch(manifest::parse_manifest(created.bytes, create.content.string()));
    try {
        record.save(options.create.content);
    } catch (const Error& failure) {
        job.report.warning(job.facts,
                           fmt::format("{}: the next release will hash all files again", failure.what()));
    }
    const std::string manifest = manifest_to_publish(publisher, create, created, job, true);
    const Announced announced = announce_release(publisher, options, manifest, content, job);
    if (announced.by_daemon) {
        if (!content.source_is_free())
            job.report.tell(
                fmt::format("the daemon serves {}: leave it unchanged until the followers have it",
                            printable(content.path().string())));
        return content.published(root.name, static_cast<std::size_t>(root.keep));
    }
    const std::optional<SaidHead>& said = announced.said;
    SeedingOptions seeding = options.seeding;
    if (said && !seeding.seed_for) seeding.enough = until_all_have(publisher, said->head.head);
    seed_until_stopped({manifest, content.path(), content.watched()}, seeding, job,
                       said ? publisher.items_of(*said) : std::vector<std::string>());
}

}  // namespace shoal::client
