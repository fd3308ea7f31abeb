#include "client/send/prepare.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/send/hash_checkpoints.hpp"
#include "client/send/range_fetcher.hpp"
#include "client/send/source_check.hpp"
#include "manifest/ceiling.hpp"
#include "manifest/draft.hpp"
#include "manifest/open_writers.hpp"
#include "sources/local_source.hpp"

namespace shoal::client {
namespace {

manifest::Walk list_source(const PrepareOptions& options) {
    manifest::Walk walk =
        sources::LocalSource(options.create.content).list(manifest::walk_options(options.create), {});
    for (const std::string& warning : std::exchange(walk.warnings, {})) options.warn(warning);
    manifest::check_ceiling(options.create.content.string(), manifest::predict_size(options.create, walk));
    std::map<std::uint64_t, bool> hides_writes;  // by device
    for (manifest::WalkedFile& file : walk.files) {
        if (file.version.empty()) continue;
        const auto [device, is_new] = hides_writes.try_emplace(file.device);
        if (is_new) device->second = hides_mapped_writes(file.on_disk);
        if (device->second) file.version.clear();
    }
    return walk;
}

void check_source(manifest::Walk& walk, const PrepareOptions& options) {
    SourceCheck(options.secrets).run(walk);
    manifest::refuse_open_files(walk, options.create.allow_open);
}

/// Lists the files of a snapshot, with the versions of their originals.
manifest::Walk list_snapshot(const manifest::CreateOptions& snapshot, const manifest::Walk& source) {
    std::map<std::string_view, std::string_view> versions;
    for (const manifest::WalkedFile& file : source.files) versions[file.path] = file.version;
    manifest::Walk walk = manifest::walk_content(snapshot.content, manifest::walk_options(snapshot));
    for (manifest::WalkedFile& file : walk.files) file.version = versions[file.path];
    return walk;
}

/// Clears the versions of files that have changed since the walk, and returns whether there were any.
bool forget_changed(manifest::Walk& walk) {
    bool any = false;
    for (manifest::WalkedFile& file : walk.files) {
        if (file.version.empty() || source_stamp(file.on_disk) == file.stamp()) continue;
        file.version.clear();
        any = true;
    }
    return any;
}

manifest::CreatedManifest create_with_checkpoints(const manifest::CreateOptions& create,
                                                  const manifest::Walk& walk,
                                                  const manifest::CreateProgressFunction& progress,
                                                  SourceRecord& record) {
    const bool is_small = listed_bytes(walk) <= manifest::kDefaultPieceSize;
    manifest::CreatedManifest created;
    {
        const HashCheckpoints checkpoints(is_small ? "" : record.checkpoint_file(),
                                          record.hashes().unfinished);
        created = manifest::create_manifest(create, walk, progress, &record.hashes());
    }
    record.hashes().forget_finished();
    return created;
}

/// Hashes files that are served where they are.
Prepared prepare_in_place(manifest::Walk walk, const PrepareOptions& options, SourceRecord& record) {
    while (true) {
        auto created = create_with_checkpoints(options.create, walk, options.progress, record);
        Seed seed(std::move(created.bytes), created.parsed, options.create.content);
        // Cached hashes would not show a write between the walk and the start of the seed's watch.
        if (forget_changed(walk)) continue;
        return {std::move(seed), std::move(created.parsed), std::move(walk), std::move(created.warnings)};
    }
}

/// Returns false if a draft is not wanted, or would save no time.
bool wants_draft(const PushPreparation& push, const manifest::CreateOptions& create,
                 const manifest::Walk& walk) {
    return push.on_draft && listed_bytes(walk) >= manifest::kMinDraftBytes &&
           manifest::choose_piece_size(create) <= ReadAhead::kMaxPieceSize;
}

/// @param fetcher  is still writing the files; may be null
manifest::DraftHasher draft_hasher(const PrepareOptions& options, const PushPreparation& push,
                                   const manifest::Walk& walk,
                                   const std::shared_ptr<RangeFetcher>& fetcher = nullptr) {
    return [&, fetcher](std::string draft, hashing::Content content, const hashing::HashOptions& hash,
                        const hashing::HashProgress& progress) {
        const manifest::CreateOptions& create = options.create;
        const std::string known(manifest::v1_hashes_of(draft));
        draft = manifest::draft_of(std::move(draft));
        manifest::Manifest parsed = manifest::parse_manifest(draft, create.content.string());
        const manifest::Walk unwatched;
        Seed seed(std::move(draft), parsed, create.content, fetcher ? &unwatched : &walk);
        if (std::ranges::count(hash.skipped, true) > 0) seed.known_hashes = known;
        const auto reader = seed.reader = std::make_shared<ReadAhead>(std::move(content), hash);
        if (fetcher) reader->follow(std::bind_front(&RangeFetcher::has, fetcher));
        push.on_draft(std::move(seed), std::move(parsed), walk);
        hashing::PieceHashes hashes = reader->hash(progress);
        // No host delivers without the hashes, so they wait for the server's digests.
        if (fetcher) fetcher->finish(options.progress);
        return hashes;
    };
}

hashing::PieceHashes unknown_hashes(const std::string&, const hashing::Content& content,
                                    const hashing::HashOptions& hash, const hashing::HashProgress&) {
    hashing::PieceHashes zeros;
    zeros.sha1.resize((content.size() + hash.piece_size - 1) / hash.piece_size);
    return zeros;
}

/// Downloads a push's copy, or lets the hash cache do that while the manifest is created.
/// @param walk  of the copy before its download, which changes only the files' ctimes
void fetch_copy(manifest::Walk& walk, const PrepareOptions& options, const PushPreparation& push) {
    const manifest::CreateOptions& create = options.create;
    manifest::HashCache& hashes = push.record.hashes();
    const LocalCopy& copy = *push.copy;
    std::map<std::string_view, std::string_view> versions;
    std::map<std::string_view, std::uint64_t> stored;
    for (const LocalCopy::File& file : copy.files()) {
        versions[file.on_disk] = file.listed.version;
        stored[file.on_disk] = file.stored.bytes;
    }
    for (manifest::WalkedFile& file : walk.files)
        file.version = fmt::format("{} {} {}", file.inode, file.modified, versions[file.on_disk]);
    // The server's digest will cover the bytes that are downloaded again, and not those that were hashed.
    manifest::limit_unfinished(create, walk, hashes, [&](const auto& file) { return stored[file.on_disk]; });
    if (!push.dry_run && is_there(push.record.checkpoint_file()))
        HashCheckpoints::store(push.record.checkpoint_file(), *hashes.unfinished);
    // A draft of a copy uses no cached groups, which are worth more if little has changed.
    const bool mostly_new = hashes.groups.empty() || copy.missing_bytes() > copy.total_bytes() / 2;
    if (push.dry_run && !copy.is_current()) {
        hashes = {};
        hashes.on_miss = unknown_hashes;
    } else if (mostly_new && wants_draft(push, create, walk)) {
        hashes.groups.clear();
        hashes.on_miss = draft_hasher(
            options, push, walk, std::make_shared<RangeFetcher>(push.copy, SourceCheck(options.secrets)));
    } else {
        RangeFetcher(push.copy, SourceCheck(options.secrets)).finish(options.progress);
        manifest::mark_cached(create, walk, hashes);
    }
}

}  // namespace

std::uint64_t listed_bytes(const manifest::Walk& walk) {
    std::uint64_t bytes = 0;
    for (const manifest::WalkedFile& file : walk.files) bytes += file.size;
    return bytes;
}

manifest::Walk list_checked(const PrepareOptions& options, const SourceRecord& record) {
    manifest::Walk walk = list_source(options);
    for (manifest::WalkedFile& file : walk.files) file.cached = record.is_unchanged(file);
    check_source(walk, options);
    // Whether their hashes apply depends on the layout, which is chosen later.
    for (manifest::WalkedFile& file : walk.files) file.cached = false;
    return walk;
}

Prepared prepare_share(const PrepareOptions& options, SourceRecord& record) {
    manifest::Walk walk = list_checked(options, record);
    record.validate_versions(walk);
    record.hashes().padded = false;
    Prepared prepared = prepare_in_place(std::move(walk), options, record);
    record.forget_files(prepared.seed.facts.bytes);
    return prepared;
}

Prepared prepare_release(
    manifest::Walk walk, const PrepareOptions& options, SourceRecord& record,
    const std::function<std::shared_ptr<ContentSnapshot>(const manifest::Walk&)>& take_snapshot) {
    record.validate_versions(walk);
    const auto snapshot = take_snapshot(walk);
    if (!snapshot) {
        Prepared prepared = prepare_in_place(std::move(walk), options, record);
        record.remember(prepared.walk, "");
        return prepared;
    }
    const auto create = options_for_snapshot(options.create, *snapshot);
    auto created = create_with_checkpoints(create, list_snapshot(create, walk), options.progress, record);
    Seed seed(std::move(created.bytes), created.parsed, create.content);
    record.remember(walk, create.content);
    seed.snapshot = snapshot;
    return {std::move(seed), std::move(created.parsed), std::move(walk), std::move(created.warnings)};
}

Prepared prepare_push(PrepareOptions options, const PushPreparation& push) {
    manifest::CreateOptions& create = options.create;
    manifest::HashCache& hashes = push.record.hashes();
    manifest::Walk walk = push.listed ? *push.listed : list_source(options);
    if (push.piece_size) create.piece_size = push.piece_size(listed_bytes(walk));
    if (push.copy) {
        fetch_copy(walk, options, push);
    } else {
        if (!push.listed) {
            manifest::mark_cached(create, walk, hashes);
            check_source(walk, options);
            push.on_listed(walk);
        }
        push.record.validate_versions(walk);
        if (wants_draft(push, create, walk)) hashes.on_miss = draft_hasher(options, push, walk);
    }
    auto created = push.dry_run ? manifest::create_manifest(create, walk, options.progress, &hashes)
                                : create_with_checkpoints(create, walk, options.progress, push.record);
    Seed seed(std::move(created.bytes), created.parsed, create.content, push.copy ? nullptr : &walk);
    push.record.forget_files(seed.facts.bytes);
    return {std::move(seed), std::move(created.parsed), std::move(walk), std::move(created.warnings)};
}

manifest::CreateOptions options_for_snapshot(manifest::CreateOptions create,
                                             const ContentSnapshot& snapshot) {
    create.content = snapshot.content();
    create.only.reset();  // it has nothing else
    create.warn_unmatched = false;
    return create;
}

}  // namespace shoal::client
