#include "client/channels/publish/publish.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <iterator>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "channel/release_manifest.hpp"
#include "client/channels/publish/assign.hpp"
#include "client/channels/publish/channel_state.hpp"
#include "client/channels/publish/release_layout.hpp"
#include "client/channels/publish/release_sample.hpp"
#include "client/receive/reuse/chunk_reuse.hpp"
#include "client/send/range_fetcher.hpp"
#include "client/send/source_mounts.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "sources/local_source.hpp"

namespace shoal::client {
namespace {

using Outcome = Published::Outcome;

channel::Release next_release(const PublishOptions& options, const Publisher& publisher,
                              const ChannelState& state, const std::optional<channel::ReleaseName>& in_use,
                              const std::string& manifest) {
    channel::Release release;
    release.channel = publisher.root().name;
    release.number = state.next_release();
    release.note = options.note;
    if (in_use) release.previous = in_use->digest;
    channel::describe(manifest, release);
    return release;
}

Published result_of(Outcome outcome, const channel::Release& release, std::optional<std::int64_t> sequence,
                    std::optional<std::uint64_t> to_fetch = {},
                    std::optional<Published::Removed> removed = {}) {
    return {outcome,  release.channel, release.number, static_cast<std::uint64_t>(release.size),
            sequence, to_fetch,        false,          std::move(removed)};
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

/// The sizes of a release's files and links, by path.
std::map<std::string, std::uint64_t> sizes_by_path(const std::string& manifest) {
    const manifest::Manifest parsed = manifest::parse_manifest(manifest, "the release");
    std::map<std::string, std::uint64_t> sizes;
    for (const manifest::FileEntry& file : parsed.files)
        if (!file.pad) sizes[file.path] = file.size;
    for (const manifest::TreeEntry& entry : parsed.tree_entries)
        if (!entry.link.empty()) sizes[entry.path] = 0;
    return sizes;
}

/// Returns nothing if the current release's files are unknown. Throws Error if --max-delete may be exceeded.
std::optional<Published::Removed> check_removals(const PublishOptions& options,
                                                 const std::optional<CurrentHead>& current,
                                                 const std::string& manifest,
                                                 const std::string& last_manifest) {
    Published::Removed removed;
    if (!current) return removed;
    const std::string& before = current->manifest.empty() ? last_manifest : current->manifest;
    if (before.empty() || !is_current(current, before)) {
        if (!options.max_delete) return std::nullopt;
        throw Error(ExitCode::kNoPeer, "--max-delete",
                    "no tracker supplies the current release to compare with",
                    "wait for a tracker, or publish once without the limit");
    }
    const auto kept = sizes_by_path(manifest);
    for (const auto& [path, size] : sizes_by_path(before)) {
        if (kept.contains(path)) continue;
        removed.paths.push_back(path);
        removed.bytes += size;
    }
    if (options.max_delete && removed.paths.size() > *options.max_delete)
        throw Error(ExitCode::kFailed, fmt::format("--max-delete {}", *options.max_delete),
                    fmt::format("nothing was published, because the release would remove {} (the first: {})",
                                count_of(removed.paths.size(), "file"), printable(removed.paths.front())),
                    "restore the files, or raise the limit");
    return removed;
}

/// Signs the head again if it is old, if `step` changes it, or if the trackers lack it.
void refresh_head(const Publisher& publisher, CurrentHead& current, const ChangeStep* step,
                  const std::string& manifest) {
    SaidHead& said = current.said;
    const channel::Head& head = said.head.head;
    const bool old = head.expires - publisher.root().lifetime / 2 < std::time(nullptr);
    const bool changes = step != nullptr && step->sends;
    if (!old && !changes && current.at_trackers) return;
    const auto change = changes ? std::optional(step->change) : std::nullopt;
    const auto wave = changes ? step->wave : head.wave;
    const bool ends_staging = head.staged() && wave->share == channel::kBuckets;
    const channel::SignedHead again =
        publisher.sign(head.sequence + 1, head.newest(), wave,
                       ends_staging ? said.release->release.info_hash_v1 : head.info_hash);
    if (current.at_trackers)
        publisher.point(again, change);
    else
        publisher.publish({again, *said.release, manifest}, change);
    current.at_trackers = true;
    said.head = again;
}

bool waits_for_hosts(const PublishOptions& options) {
    return !options.no_wait && !options.watch && (options.wait || !options.seeding.seed_for);
}

/// What a job is about to sign.
struct Candidate {
    const std::string& manifest;
    std::function<void()> require_unchanged;  ///< is called just before it is sent
};

/// @param announced  gets the head that is current afterwards, and its step
Published make_current(const PublishOptions& options, const Publisher& publisher, ChannelState state,
                       const std::string& last_manifest, const Candidate& content, Announced& announced) {
    const std::string& manifest = content.manifest;
    auto& current = state.current;
    const bool repeats = is_current(current, manifest) && !state.is_superseded();
    const bool waits =
        waits_for_hosts(options) && (options.wait || announced.has_hosts || !announced.by_daemon);
    ChangeStep& step = announced.step =
        plan_change(state, {channel::Change::Action::kPublish,
                            repeats ? std::optional(current->said.head.head.release) : std::nullopt,
                            options.staged, waits, options.limits.retry});
    if (repeats) {
        const bool switches = current->said.head.head.staged() && !options.staged;
        refresh_head(publisher, *current, &step, manifest);
        const SaidHead& said = announced.said.emplace(std::move(current->said));
        return result_of(switches ? Outcome::kSwitched : Outcome::kThere, said.release->release,
                         said.head.head.sequence);
    }
    const auto removed = check_removals(options, current, manifest, last_manifest);
    const auto to_fetch = to_fetch_after(current, manifest);
    const channel::SignedRelease made =
        publisher.sign(next_release(options, publisher, state, step.change.previous, manifest));
    step.change.desired = made.name();
    std::optional<channel::InfoHash> torrent = made.release.info_hash_v1;
    if (step.wave && current && step.wave->others == current->everybodys())
        torrent = current->said.head.head.info_hash;
    else if (step.wave)
        torrent = step.wave->others ? publisher.torrent_of(*step.wave->others) : std::nullopt;
    const std::int64_t sequence = state.sequence_for_next_release();
    announced.said = {publisher.sign(sequence, made.name(), step.wave, torrent), made};
    content.require_unchanged();
    publisher.publish({announced.said->head, made, manifest}, step.change);
    return result_of(Outcome::kNew, made.release, sequence, to_fetch, removed);
}

/// The same without a head, which others sign: the trackers keep the release until then.
Published offer(const PublishOptions& options, const Publisher& publisher, const ChannelState& state,
                const Candidate& content) {
    const std::string& manifest = content.manifest;
    const auto& current = state.current;
    if (is_current(current, manifest))
        return result_of(Outcome::kThere, current->said.release->release, current->said.head.head.sequence);
    // Where an earlier run was killed after it.
    const std::vector<channel::ReleaseName>& kept = state.history.releases;
    if (!kept.empty()) {
        const channel::Package newest = publisher.trackers().package(kept.back());
        if (channel::manifest_problem(newest.release.release, manifest).empty())
            return result_of(Outcome::kThere, newest.release.release, std::nullopt);
    }
    const auto removed = check_removals(options, current, manifest, {});
    const channel::SignedRelease made =
        publisher.sign(next_release(options, publisher, state, stable_release(state), manifest));
    content.require_unchanged();
    publisher.trackers().offer(made, manifest);
    return result_of(Outcome::kNew, made.release, std::nullopt, to_fetch_after(current, manifest), removed);
}

using OriginBytes = std::function<std::int64_t()>;

FleetWait wait_for_hosts(const Publisher& publisher, const PublishOptions& options,
                         const Announced& announced, Job& job, WaitCalls::Pause pause,
                         OriginBytes origin_bytes) {
    const channel::Head& head = announced.said.value().head.head;
    const auto on_event = [&job, head](const RolloutEvent& event) {
        nlohmann::ordered_json fields{{"channel", head.channel}, {"release", head.release}};
        fields.update(event.fields());
        // In a job's report, "stopped" is the end of seeding.
        job.report.hosts_reported(job.facts, event.name == "stopped" ? "rolled_back" : event.name, event.text,
                                  fields);
    };
    const auto progress = [&job](const std::string& text) { job.report.tell(text); };
    if (announced.step.repeats) origin_bytes = nullptr;  // an earlier job may have sent most of them
    FleetWait wait(publisher, options.limits,
                   {on_event, job.warn(), progress, std::move(pause), std::move(origin_bytes)}, "publish");
    wait.start(head.sequence, announced.step);
    if (head.staged()) wait.expect(fmt::format("release {}", head.release), {});
    return wait;
}

void wait_and_finish(FleetWait& wait, const PublishOptions& options) {
    wait.until_ready();
    if (!options.staged) wait.finish();  // otherwise the rollout does
}

/// Signs and sends a release, and reports it.
void announce(const Publisher& publisher, const PublishOptions& options, const Candidate& content,
              bool is_snapshot, Job& job, const std::string& last_manifest, Announced& announced) {
    require_matching_files(options.hosts.value_or(publisher.root().hosts), content.manifest);
    if (options.assign) options.assign();
    ChannelState state = read_state(publisher, job.stop, job.warn());
    announced.has_hosts = !state.hosts.empty();
    announced.pinned = state.pinned;
    Published result = publisher.signs_heads() ? make_current(options, publisher, std::move(state),
                                                              last_manifest, content, announced)
                                               : offer(options, publisher, state, content);
    result.snapshot = is_snapshot;
    result.waits = announced.said && waits_for_hosts(options) && (options.wait || announced.has_hosts);
    job.report.published(job.facts, result);
}

/// For a release that others serve.
void await_hosts(const Publisher& publisher, const PublishOptions& options, const Announced& announced,
                 Job& job, OriginBytes origin_bytes = {}) {
    if (!announced.said || !waits_for_hosts(options)) return;
    const std::string& name = publisher.root().name;
    if (!announced.has_hosts && !options.wait)
        return job.report.tell(
            announced.pinned > 0
                ? fmt::format("every host that follows {} is pinned, so none switches", name)
                : fmt::format("no host follows {} yet: hosts get the release after 'shoal follow'", name));
    FleetWait wait = wait_for_hosts(
        publisher, options, announced, job, [&](auto time) { return job.stop.wait_for(time); },
        std::move(origin_bytes));
    wait_and_finish(wait, options);
    wait.report_result();
}

void require_usable(const Publisher& publisher, const PublishOptions& options) {
    if (options.wait && !options.no_wait && !publisher.signs_heads())
        throw Error(ExitCode::kUsage, "--wait", "this key may only sign releases, so no host will switch",
                    "add --key with a head key, or run 'shoal rollout' afterwards");
    options.limits.validate();
}

void show_dry_run(const Publisher& publisher, const PublishOptions& options, const std::string& manifest) {
    const auto current = publisher.current();
    if (current && current->manifest.empty())
        throw Error(ExitCode::kNoPeer, "--dry-run",
                    "no tracker supplies the current release to compare with");
    options.dry_run(compare_releases(current ? current->manifest : "", manifest));
    require_matching_files(options.hosts.value_or(publisher.root().hosts), manifest);
    check_removals(options, current, manifest, {});
}

/// @param before  the head that was current when the job began
void drop_old_releases(const Publisher& publisher, const std::optional<CurrentHead>& before,
                       LocalDaemon& daemon, Job& job) {
    try {
        const ChannelTrackers trackers = publisher.trackers().without_warnings();
        daemon.keep_only(publisher.root().name, trackers.history().torrents,
                         before && before->said.release ? announced_hash(before->said.release->release) : "");
    } catch (const Error& failure) {
        job.warn()(
            fmt::format("{}: the daemon serves older releases until the next publication", failure.what()));
    }
}

}  // namespace

manifest::CreateOptions release_options(const Publisher& publisher, const PublishOptions& options) {
    manifest::CreateOptions create = options.create;
    create.trackers = {publisher.trackers().announce_urls()};
    create.chunk_index = true;
    // Publishing changes these, so content that included them would never be the same twice.
    std::ranges::move(publisher.files().all(), std::back_inserter(create.ignore));
    return create;
}

Announced announce_release(const Publisher& publisher, const PublishOptions& options, ReleaseContent& content,
                           Job& job, const std::string& last_manifest) {
    job.facts = content.seed().facts;
    Announced announced;
    // Before anybody hears of it, so that who follows here too finds it.
    announced.by_daemon = !options.seeding.seed_for && !options.no_daemon &&
                          content.hand_over(publisher.root().name, options.seeding, job.stop);
    if (options.no_wait && !announced.by_daemon && !options.seeding.seed_for && !options.watch)
        throw Error(ExitCode::kUsage, "--no-wait",
                    "no local daemon would serve the release, so nothing was published",
                    "start 'shoal daemon' on this host, or leave the option out");
    announce(publisher, options, {content.seed().manifest, [&content] { content.require_unchanged(); }},
             content.source_is_free(), job, last_manifest, announced);
    return announced;
}

std::optional<CurrentHead> renew_head(const Publisher& publisher, const std::string& manifest) {
    auto current = publisher.current();
    if (current && (current->at_trackers || is_current(current, manifest)))
        refresh_head(publisher, *current, nullptr, manifest);
    return current;
}

void promote(const Publisher& publisher, PublishOptions options, const NamedRelease& release, Job& job) {
    require_usable(publisher, options);
    const std::string manifest =
        with_trackers(release.package.manifest, publisher.trackers().announce_urls());
    job.facts = facts_of(manifest::parse_manifest(manifest, release.label));
    if (options.dry_run) return show_dry_run(publisher, options, manifest);
    const std::string& note = options.note.empty() ? release.package.release.release.note : options.note;
    const std::string origin = "promoted from " + release.label;
    const bool fits = origin.size() + note.size() + 2 <= channel::kMaxNoteBytes;
    options.note = note.empty() || (!fits && options.note.empty()) ? origin : origin + ": " + note;
    if (release.has_no_seed) job.warn()("the trackers know no host that has all of " + release.label);

    const auto before = publisher.current_without_warnings();
    auto daemon = publisher.local_daemon();
    if (daemon) daemon->add_label(job.facts.info_hash, publisher.root().name);
    Announced announced;
    announced.by_daemon = true;
    announce(publisher, options, {manifest, [] {}}, false, job, {}, announced);
    if (daemon) drop_old_releases(publisher, before, *daemon, job);
    await_hosts(publisher, options, announced, job);
}

void publish(const Publisher& publisher, const PublishOptions& options, Job& job,
             std::shared_ptr<LocalCopy> copy) {
    require_usable(publisher, options);
    if (copy) RangeFetcher(copy, SourceCheck(options.secrets)).finish(job.on_hashed(), job.warn());
    const manifest::CreateOptions create = release_options(publisher, options);
    job.facts.name = sources::LocalSource(create.content).name();
    SourceRecord record(publisher.files().hashes());
    PrepareOptions prepare{create, job.warn(), job.on_hashed(), options.secrets};
    manifest::Walk listed = list_checked(prepare, record);
    const auto current = publisher.current_without_warnings();
    auto last_release = [&, parsed = manifest::Manifest()]() mutable -> const manifest::Manifest* {
        if (!current || current->manifest.empty()) return nullptr;
        return &(parsed = manifest::parse_manifest(current->manifest, "the current release"));
    };
    SourceMounts mounts(create, {publisher.files().mounts(), false, last_release, job.warn()});
    if (!copy && !listed.single_file) mounts.require_present();
    choose_layout(publisher, current, {}, listed, prepare.create);
    // The hard links of an interrupted run have changed the ctimes of a copy, whose files are never
    // rewritten.
    for (manifest::WalkedFile& file : listed.files)
        if (copy && !file.version.empty()) file.version = fmt::format("{} {}", file.inode, file.modified);
    const auto take_snapshot = [&](const manifest::Walk& walk) {
        // Hard links suffice for a copy, whose files are replaced but never rewritten.
        if (copy)
            return ContentSnapshot::take_selected(create.content, walk, [&](const auto& file) {
                return ContentSnapshot::FileSource{record.unchanged_copy(file)};
            });
        return ContentSnapshot::take(create.content, manifest::walk_options(create), walk, job.warn(),
                                     clone_file,
                                     [&](const auto& file) { return record.unchanged_copy(file); });
    };
    prepare.create.partial_index = true;
    if (!current || current->said.release)
        record.hashes().is_all_new = [&](const hashing::Content& changed) {
            return is_all_new(changed, current ? &current->said.release->release : nullptr,
                              publisher.files().sample());
        };
    Prepared prepared = prepare_release(std::move(listed), prepare, record, take_snapshot);
    try {
        record.save(options.create.content);
        if (!options.dry_run)
            save_release_sample(publisher.files().sample(), prepared.manifest, prepared.seed.content);
    } catch (const Error& failure) {
        job.report.warning(job.facts,
                           fmt::format("{}: the next release will hash all files again", failure.what()));
    }
    Seed seed = seed_to_publish(publisher, current, prepare, std::move(prepared), true);
    if (options.dry_run) return show_dry_run(publisher, options, seed.manifest);
    ReleaseContent content(create.content, std::move(seed), job.warn(),
                           [&] { return publisher.local_daemon(); });
    const std::string hash = content.seed().facts.info_hash;
    // The daemon may have served the same content as an earlier release.
    const auto server =
        options.no_daemon || options.seeding.seed_for ? std::nullopt : publisher.local_daemon();
    const std::int64_t sent_before = server ? server->uploaded(hash) : 0;
    const Announced announced = announce_release(publisher, options, content, job);
    mounts.save();
    if (announced.by_daemon) {
        if (!content.source_is_free())
            job.report.tell(
                fmt::format("the daemon serves {}: leave it unchanged until the followers have it",
                            printable(create.content.string())));
        LocalDaemon daemon = content.leave_with_daemon();
        drop_old_releases(publisher, current, daemon, job);
        return await_hosts(publisher, options, announced, job,
                           [&] { return std::max<std::int64_t>(0, daemon.uploaded(hash) - sent_before); });
    }
    const std::optional<SaidHead>& said = announced.said;
    copy.reset();  // the next command need not wait until the snapshot has been served
    SeedingReport seeding(options.seeding, job);
    seeding.seeder().add(content.seed());
    if (said) seeding.seeder().set_items(job.facts.info_hash, publisher.items_of(*said));
    if (!said) return seeding.run();
    FleetWait wait = wait_for_hosts(
        publisher, options, announced, job, [&](auto time) { return !seeding.step(time); },
        [&] { return static_cast<std::int64_t>(seeding.seeder().status().uploaded); });
    if (!waits_for_hosts(options)) {
        if (!options.seeding.seed_for) return seeding.finish();
        seeding.run();
        if (!job.stop.requested()) wait.require_no_failure();
        return;
    }
    wait_and_finish(wait, options);
    // A caller need not wait for the end of --seed-for, but the result is also the last thing to be printed.
    if (options.seeding.seed_for) wait.report_result();
    options.seeding.seed_for ? seeding.run() : seeding.finish();
    wait.report_result();
}

}  // namespace shoal::client
