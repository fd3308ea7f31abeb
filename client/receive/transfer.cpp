#include "client/receive/transfer.hpp"

#include <cerrno>
#include <utility>

#include "client/receive/staging/finish_tree.hpp"
#include "common/posix/lost_writes.hpp"
#include "sources/release_store.hpp"

namespace shoal::client {

manifest::Manifest Transfer::validate(const MetadataReceived& metadata, const std::string& label) {
    manifest::parse_info(metadata.info, label);
    return manifest::parse_manifest(metadata.manifest, label);
}

std::vector<bool> Transfer::start_from(ReusedContent reused) {
    destination_.set_linked(std::move(reused.linked));
    blocks_ = std::move(reused.held.blocks);
    reused_stamps_ = std::make_unique<StampsByPath>(std::move(reused.held.stamps));
    return std::move(reused.held.pieces);
}

const StagedFiles& Transfer::resume(const manifest::Manifest& manifest, const std::vector<bool>& have,
                                    const ResumeRecord& record) {
    files_ = std::make_unique<StagedFiles>(destination_, manifest, have, record);
    return *files_;
}

void Transfer::track_files(const manifest::Manifest& manifest, TorrentSpec& spec) {
    const DestinationRecord& record = destination_.record();
    spec.keeps_blocks = files_ && !files_->has_changed() && !any_set(files_->unchecked()) && !reused_stamps_;
    if (const auto stamps = std::exchange(reused_stamps_, nullptr)) {
        const auto resumed =
            std::exchange(files_, std::make_unique<StagedFiles>(destination_, manifest, *stamps));
        if (resumed) files_->add_unchecked(resumed->remaining(resumed->unchecked()));
    } else if (!spec.keeps_blocks) {
        // The session could neither repair nor deliver a file that is too long or of another type.
        if (record.is_staged() && !destination_.has_linked() && !destination_.staging().has_begun_delivery())
            prune_staged(manifest, destination_.content_path());
        if (files_) files_->compare(manifest);
    }
    if (!files_)
        files_ = std::make_unique<StagedFiles>(
            destination_, manifest,
            stamps_below(manifest, destination_.staging_layout().content(record.name)));
    if (spec.check) drop_unconfirmed_cache(destination_.staging_layout().content(""));
    spec.have = files_->begin(manifest, spec.check ? std::vector<bool>() : std::move(spec.have));
    spec.draft.written = files_->written();
    // No record describes the file with the parts of unwanted files.
    if (any_set(spec.have) && !record.wants_all())
        spec.draft.written->mark_changed(spec.draft.written->parts_file());
}

void Transfer::join(Swarm& swarm, TorrentSpec spec, const manifest::Manifest* manifest) {
    const DestinationRecord& record = destination_.record();
    swarm_ = &swarm;
    if (manifest != nullptr && !spec.read_only && (record.needs_delivery() || !record.wants_all()))
        track_files(*manifest, spec);
    else
        files_.reset();
    reused_stamps_.reset();
    if (is_joined() && manifest != nullptr) {
        if (files_) swarm.record_writes(id_, files_->written());
        if (!manifest->single_file) swarm.remove_web_seeds(id_);
        if (!record.wants_all()) swarm.choose_files(id_, record.file_choices);
        return swarm.approve(id_);
    }
    const bool staged = record.is_staged() && destination_.has_staging() && !destination_.reads_in_place();
    spec.folder = staged ? destination_.staging().session_folder().string() : record.folder;
    if (manifest != nullptr) {
        if (!staged && destination_.path() == record.folder) spec.folder = destination_.path().parent_path();
        spec.manifest = asked_at_once(*manifest, spec.manifest);
        if (const std::string name = destination_.path().filename(); !staged && name != manifest->name)
            spec.name = name;
        spec.paths = destination_.staged_paths(*manifest);
        spec.file_choices = record.file_choices;
        if (blocks_) spec.blocks = *blocks_;
    }
    id_ = swarm.add(spec);
}

void Transfer::leave(bool delete_content) {
    blocks_.reset();
    reused_stamps_.reset();
    files_.reset();
    check_.reset();
    stop_web_seeds();
    flushes_ = 0;
    if (is_joined()) swarm_->remove(std::exchange(id_, 0), delete_content);
}

void Transfer::start_check(const std::string& manifest_bytes, const manifest::Manifest& manifest) {
    if (!files_ || !any_set(files_->unchecked()) || files_->needs_full_check()) return;
    std::vector<bool> skipped = files_->unchecked();
    skipped.flip();
    check_ = std::make_unique<BackgroundCheck>(
        [manifest_bytes, manifest, root = destination_.content_path(), skipped](const auto& progress) {
            drop_unconfirmed_cache(root);
            return CheckResult{.pieces = matching_pieces(manifest_bytes, manifest, root, skipped, progress)};
        });
}

Transfer::Files Transfer::poll_check() {
    if (check_ && !check_->has_ended()) return Files::kHashing;
    if (const auto ended = std::exchange(check_, nullptr)) files_->set_checked(ended->take().pieces);
    return !files_ || files_->lost_pieces() > 0 || files_->needs_full_check() ? Files::kDamaged
                                                                              : Files::kIntact;
}

bool Transfer::find_change(const manifest::Manifest& manifest) {
    constexpr int kMaxChanges = 10;
    if (!destination_.holds_staging()) files_.reset();
    const std::string changed =
        files_ ? files_->compare(manifest) : destination_.staging_layout().folder().string();
    if (changed.empty()) return false;
    check_.reset();
    if (++changes_ % kMaxChanges == 0)
        throw Error(ExitCode::kMismatch, changed, "keeps changing while it is downloaded",
                    "stop the program that changes or deletes it");
    return true;
}

Transfer::Files Transfer::check_for_delivery(const std::string& manifest_bytes,
                                             const manifest::Manifest& manifest) {
    if (poll_check() == Files::kHashing) return Files::kHashing;
    find_change(manifest);
    if (poll_check() == Files::kDamaged) return Files::kDamaged;
    start_check(manifest_bytes, manifest);
    return check_ ? Files::kHashing : Files::kIntact;
}

bool Transfer::is_damaged(const manifest::Manifest& manifest) {
    return find_change(manifest) || files_->lost_pieces() > 0 || files_->needs_full_check();
}

bool Transfer::suggests_damage(const TorrentFailed& failure) {
    const int reason = failure.error_number;
    return !failure.writes_lost && (failure.content_changed || reason == ESTALE || reason == ENOENT ||
                                    reason == ENOTDIR || reason == EISDIR || reason == ELOOP);
}

std::optional<std::vector<bool>> Transfer::leave_damaged() {
    std::unique_ptr<StagedFiles> files = std::move(files_);
    std::vector<bool> have = files ? files->end(swarm_->have(id_)) : std::vector<bool>();
    leave();
    if (!destination_.holds_staging()) destination_.exchange_staging();
    // Hard links to an earlier release are made again, because they may be damaged too.
    const bool had_links = destination_.has_linked();
    destination_.set_linked({});
    if (!files || files->needs_full_check() || !destination_.has_staging() || had_links) return std::nullopt;
    files_ = std::move(files);
    return have;
}

bool Transfer::deliver(const manifest::Manifest& manifest, DeliveryOptions options) {
    // A comparison with the old version, a sync or the wait for a lock can take minutes.
    options.before_rename = [&, next = std::move(options.before_rename)] {
        if (const std::string changed = files_ ? files_->find_other_version(manifest) : ""; !changed.empty())
            throw changed_during_delivery(changed);
        if (next) next();
    };
    if (!destination_.deliver(manifest, std::move(options))) return false;
    changes_ = 0;
    if (destination_.record().wants_all()) files_.reset();
    return true;
}

void Transfer::start_web_seeds(WebSeedProber& prober, const std::string& manifest_bytes,
                               const manifest::Manifest& manifest, WebSeeds::OnFailure on_failure,
                               StoreSeed::OnFailure on_store_failure, WebSeeds::TimePoint now) {
    if (!manifest.web_seeds.empty())
        web_seeds_ = std::make_unique<WebSeeds>(*swarm_, id_, prober, manifest, manifest_bytes,
                                                std::move(on_failure), now);
    if (on_store_failure && !sources::store_url(manifest.source).empty() && !manifest.info_hash_v1.empty())
        store_ =
            std::make_unique<StoreSeed>(*swarm_, id_, manifest_bytes, manifest,
                                        destination_.record().file_choices, std::move(on_store_failure), now);
}

void Transfer::poll_web_seeds(WebSeeds::TimePoint now, bool starving) {
    if (store_) store_->work(now);
    if (!web_seeds_) return;
    web_seeds_->poll();
    web_seeds_->tick(now, starving);
}

void Transfer::stop_web_seeds() {
    web_seeds_.reset();
    store_.reset();
}

void Transfer::ask_for_peers(ReannounceRule::Duration without_progress, bool trackers_failed) {
    if (reannounce_.should_announce(without_progress, trackers_failed)) swarm_->reannounce(id_);
}

bool Transfer::piece_rejected(std::uint32_t piece) {
    if (blocks_ && blocks_->contains(piece)) return true;
    if (web_seeds_) web_seeds_->piece_rejected(piece);
    return false;
}

void Transfer::flush() {
    expect_flush();
    swarm_->flush(id_);
}

}  // namespace shoal::client
