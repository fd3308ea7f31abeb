#include "client/push/source/source_content.hpp"

#include <algorithm>
#include <utility>

#include "client/push/source/source_tree.hpp"
#include "client/push/source/stale_source.hpp"
#include "client/receive/replacement/attributes.hpp"
#include "client/receive/update/directories.hpp"
#include "client/send/source_mounts.hpp"
#include "manifest/piece_size.hpp"

namespace shoal::client::push {

SourceContent::SourceContent(const PushOptions& options, ContentFacts& facts, const WakeEvent& wake)
    : options_(options), facts_(facts), wake_(wake) {}

void SourceContent::start() {
    hashing_.start([this] { return hash_source(); }, wake_);
}

Prepared SourceContent::hash(bool with_index, std::vector<std::string>& warnings) {
    PrepareOptions prepare;
    prepare.create = options_.create;
    prepare.create.chunk_index = with_index;
    // Hosts are most likely to lack what has changed since the last push.
    prepare.create.partial_index = has_changes_;
    prepare.create.lint = false;
    prepare.create.empty = manifest::EmptyContent::kAccept;
    prepare.create.listed_only = true;
    prepare.warn = [&](const std::string& warning) { warnings.push_back(warning); };
    prepare.progress = [this](const manifest::CreateProgress& progress) {
        bytes_hashed_ = progress.bytes_done;
        bytes_ = progress.bytes_total;
        return !cancelled_;
    };
    PushPreparation push{.record = cache_->record(), .copy = options_.copy, .dry_run = options_.dry_run};
    if (!options_.create.piece_size)
        push.piece_size = [this](std::uint64_t bytes) { return piece_size(bytes, options_.hosts.size()); };
    if (!with_index && !options_.dry_run)
        push.on_draft = [this](Seed seed, manifest::Manifest parsed, const manifest::Walk& walk) {
            drafted_ = true;
            Hashed draft = describe(std::move(seed), std::move(parsed), walk);
            const Lock lock(draft_mutex_);
            draft_ = std::move(draft);
            wake_.signal();
        };
    push.on_listed = [this, create = prepare.create](const manifest::Walk& walk) {
        check_mounts(walk);
        if (!options_.dry_run) check_other_piece_size(create, walk);
        reading_ = true;
    };
    reading_ = with_index && !options_.copy;
    // Only this process writes to the copy of a remote source, so listing that again is harmless.
    if (with_index && !options_.copy) push.listed = &walk_;
    const EarlierHashes earlier(cache_->record().hashes());
    Prepared prepared = prepare_push(std::move(prepare), push);
    reading_ = false;
    // Before they are stored: a repeated push would take the new hashes for the right ones.
    if (!options_.dry_run)
        earlier.require_same(cache_->record().hashes(), prepared.walk, prepared.manifest.piece_size);
    // Only the record tells damage to a source from an edit, so a small one needs it too.
    if (!options_.dry_run && options_.stores_hashes) cache_->save(0);
    return prepared;
}

std::uint32_t SourceContent::piece_size(std::uint64_t bytes, std::size_t hosts) const {
    return options_.create.piece_size ? manifest::choose_piece_size(options_.create)
                                      : manifest::piece_size_for(bytes, manifest::piece_range_for(hosts));
}

void SourceContent::check_other_piece_size(manifest::CreateOptions create, const manifest::Walk& walk) {
    const manifest::HashCache& cache = cache_->record().hashes();
    const std::uint64_t bytes = listed_bytes(walk);
    for (const std::uint32_t size : {piece_size(bytes, 1), piece_size(bytes, SIZE_MAX)}) {
        if (cache.groups.empty() || size == piece_size(bytes, options_.hosts.size()) ||
            std::ranges::any_of(walk.files, &manifest::WalkedFile::cached))
            continue;
        create.piece_size = size;
        manifest::Walk marked = walk;
        manifest::mark_cached(create, marked, cache);
        if (std::ranges::none_of(marked.files, &manifest::WalkedFile::cached)) continue;
        manifest::HashCache fresh;
        manifest::create_manifest(
            create, walk, [this](const auto&) { return !cancelled_; }, &fresh);
        EarlierHashes(cache).require_same(fresh, walk, size);
    }
}

StaleHashes SourceContent::stale_piece(std::uint32_t piece) const {
    StaleHashes stale(files_in_piece(walk_, piece_size(facts_.bytes, options_.hosts.size()), piece));
    stale.piece = piece;
    return stale;
}

void SourceContent::check_mounts(const manifest::Walk& walk) const {
    if (options_.create.only) return;
    SourceMounts mounts(options_.create);
    if (replacement_rules(options_).extra != ExtraFiles::kDelete) mounts.require_present();
    if (!options_.dry_run) mounts.save(walk);
}

SourceContent::Hashed SourceContent::hash_source() {
    cache_.emplace(options_.create.content);
    was_pushed_before_ = !cache_->record().hashes().groups.empty();
    if (options_.checksum) cache_->record().hashes() = {};
    std::vector<std::string> warnings;
    Prepared prepared = hash(false, warnings);
    walk_ = std::move(prepared.walk);
    used_cached_hashes_ =
        cache_->record().hashes().resumed || std::ranges::any_of(walk_.files, &manifest::WalkedFile::cached);
    if (drafted_) {
        const Hashes hashes{std::string(manifest::v1_hashes_of(prepared.seed.manifest))};
        return {std::move(prepared.seed), shared_bytes(encode_request(hashes)), std::move(warnings)};
    }
    Hashed hashed = describe(std::move(prepared.seed), std::move(prepared.manifest), walk_);
    hashed.warnings = std::move(warnings);
    return hashed;
}

SourceContent::Hashed SourceContent::describe(Seed seed, manifest::Manifest parsed,
                                              const manifest::Walk& walk) {
    has_changes_ =
        std::ranges::any_of(walk.files, [](const auto& file) { return file.size > 0 && !file.cached; }) ||
        std::ranges::any_of(cache_->record().hashes().groups,
                            [](const auto& group) { return group.second.changed; });
    TreeListing listing = read_attributes(options_, std::exchange(parsed, {}), walk);
    std::string attributes = encode_attributes(std::exchange(listing, {}));
    auto message = shared_bytes(encode_request(
        Content{seed.manifest, std::move(attributes), seed.reader != nullptr, seed.known_hashes}));
    return {std::move(seed), std::move(message), {}};
}

SharedBytes SourceContent::index_source() {
    std::vector<std::string> reported_before;
    Seed indexed = hash(true, reported_before).seed;
    if (indexed.facts.info_hash != facts_.info_hash) {
        try {
            manifest::CreateOptions create = options_.create;
            create.listed_only = true;
            manifest::check_unchanged(create, walk_);
        } catch (const Error& named) {
            throw Error(ExitCode::kMismatch, named.what(), {});
        }
        throw source_changed("its content differs");
    }
    return shared_bytes(encode_request(Content{std::move(indexed.manifest)}));
}

Clock::duration SourceContent::stalled_for(Clock::time_point now) {
    const std::uint64_t hashed = bytes_hashed_;
    if (std::exchange(last_bytes_hashed_, hashed) != hashed || !reading_ ||
        (reader_ && !is_hashed() && reader_->waits_for_peers()) || advanced_ == Clock::time_point())
        advanced_ = now;
    return now - advanced_;
}

Error SourceContent::source_changed(const std::string& how) const {
    return {is_hashed() ? ExitCode::kMismatch : ExitCode::kFileSystem, options_.create.content.string(),
            "changed during the push: " + how,
            "push again when nothing writes to it, or leave the file out with --exclude"};
}

const SharedBytes& SourceContent::indexed_message() {
    if (is_hashed()) indexing_.start([this] { return index_source(); }, wake_);
    return indexed_message_;
}

void SourceContent::finish_hashing() const {
    if (reader_) reader_->finish_hashing();
}

SourceContent::Results SourceContent::take_results() {
    Results results;
    if (auto indexed = indexing_.take()) indexed_message_ = std::move(*indexed);
    std::optional<Hashed> hashed = hashing_.take();  // first, so that it cannot overtake its draft
    const Lock lock(draft_mutex_);
    if (std::optional<Hashed> draft = std::exchange(draft_, {})) {
        facts_ = draft->seed.facts;
        message_ = draft->message;
        reader_ = draft->seed.reader;
        results.draft = std::move(draft->seed);
    }
    if (options_.copy) results.warnings = options_.copy->source().take_notices();
    if (!hashed) return results;
    facts_ = hashed->seed.facts;
    (has_draft() ? hashes_ : message_) = hashed->message;
    results.seed = std::move(hashed->seed);
    results.warnings.insert(results.warnings.end(), hashed->warnings.begin(), hashed->warnings.end());
    return results;
}

}  // namespace shoal::client::push
