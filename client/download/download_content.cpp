#include "client/download/download_content.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/finish_tree.hpp"
#include "client/content/free_space.hpp"
#include "client/content/letter_case.hpp"
#include "client/content/mount_points.hpp"
#include "client/content/resume_record.hpp"
#include "client/content/reuse.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/replacement.hpp"
#include "common/base/error.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Do the files still look as they did when the record was made? Then nobody wrote to them since.
bool untouched(const ResumeRecord& record, const manifest::Manifest& manifest, const fs::path& content) {
    if (record.stamps.empty() || record.stamps.size() != manifest.files.size()) return false;
    for (std::size_t i = 0; i < manifest.files.size(); ++i) {
        if (stamp_of(file_path(manifest, manifest.files[i], content)) != record.stamps[i]) return false;
    }
    return true;
}

bool is_folder(const fs::path& path) {
    std::error_code ignored;
    return fs::symlink_status(path, ignored).type() == fs::file_type::directory;
}

}  // namespace

DownloadContent::DownloadContent(std::string label, const DownloadOptions& options,
                                 DownloadListener& listener)
    : label_(std::move(label)), options_(options), listener_(listener), older_(options.reuse) {}

void DownloadContent::name_staging(const std::string& info_hash) {
    if (staging_) return;
    staging_.emplace(
        options_.target, info_hash,
        options_.replacement ? StagingFolder::Access::kPrivate : StagingFolder::Access::kByUmask);
    marker_.emplace(staging_->folder() / "progress");
}

std::optional<std::string> DownloadContent::saved_manifest(const std::string& info_hash) {
    name_staging(info_hash);
    try {
        return staging_->load_manifest();
    } catch (const Error& error) {
        if (error.error_number() != ENOENT) throw;
        return std::nullopt;  // another process has just removed the staging directory
    }
}

bool DownloadContent::try_lock() {
    locked_ = staging_->try_lock();
    contended_ = contended_ || !locked_;
    return locked_;
}

fs::path DownloadContent::open() {
    staging_->open();
    return staging_->session_folder();
}

void DownloadContent::know(std::string manifest_bytes, const std::vector<Magnet::FileRange>& places) {
    manifest_ = manifest::parse_manifest(manifest_bytes, label_);
    manifest_bytes_ = std::move(manifest_bytes);
    name_staging(manifest_.info_hash());
    selection_ =
        options_.files.empty() ? select_places(manifest_, places) : select_files(manifest_, options_.files);
    asked_bytes_ = selection_.bytes;
}

fs::path DownloadContent::place() const {
    if (options_.replacement) return options_.replacement->destination();
    return fs::absolute(options_.target).lexically_normal() / manifest_.name;
}

manifest::CreateProgressFunction DownloadContent::checking() const {
    return [this](const manifest::CreateProgress& p) {
        if (locked_) marker_->touch_if_due();
        return listener_.on_checking(p.bytes_done, p.bytes_total);
    };
}

DownloadContent::Found DownloadContent::find() {
    // Content that is only to be read needs no lock, so any number of processes verify it in parallel.
    if (!options_.force && selection_.all && is_there(place()) && !is_there(staging_->folder()))
        return has_all_in_place() ? Found::kComplete : Found::kMissing;
    bool busy = false;
    try {
        busy = !try_lock();
    } catch (const Error&) {
        // A read-only directory may have the content already. Otherwise prepare() throws this again.
        if (!is_there(place())) throw;
    }
    if (busy) return was_delivered_by_holder() ? Found::kComplete : Found::kBusy;
    const bool was_delivered = staging_->finish_delivery(manifest_.name) == StagingFolder::Delivery::kOver;
    if (!is_in_place()) return Found::kMissing;
    // What is hidden may be of a run that wanted more files, and can go on. Otherwise that was killed after
    // its delivery, and left what was replaced.
    leftover_ = !wants_some_files() || was_delivered;
    return Found::kComplete;
}

bool DownloadContent::was_delivered_by_holder() {
    std::error_code missing;
    if (!fs::equivalent(staging_->session_folder() / manifest_.name, place(), missing)) {
        polls_since_delivery_ = 0;
        return false;
    }
    // The note that saves the hashing follows the delivery by a moment, if the file system can store it. The
    // content is compared only once: if it is not what this process wants, that needs the lock.
    constexpr int kPollsForNote = 5;
    if (polls_since_delivery_ >= kPollsForNote) return false;
    if (++polls_since_delivery_ < kPollsForNote && selection_.all && !is_noted_verified(manifest_, place()))
        return false;
    polls_since_delivery_ = kPollsForNote;
    return is_in_place();
}

bool DownloadContent::wants_some_files() const {
    return !selection_.all && is_folder(place());
}

bool DownloadContent::is_in_place() {
    if (!is_there(place())) return false;
    return wants_some_files() ? has_files_in_place() : has_all_in_place();
}

std::string DownloadContent::difference_in_place(const manifest::Manifest& wanted,
                                                 manifest::Match match) const {
    try {
        return difference(manifest_bytes_, wanted, place(), match, checking());
    } catch (const Error& failure) {
        // A new download is the remedy for a file with a bad sector.
        if (options_.force && failure.error_number() == EIO) return failure.what();
        throw;
    }
}

bool DownloadContent::has_all_in_place() {
    const manifest::Match match = options_.force ? manifest::Match::kExact : manifest::Match::kTree;
    const bool noted = (options_.believe_verified || contended_) && is_noted_verified(manifest_, place());
    const std::string tree =
        options_.replacement ? options_.replacement->inspect() : tree_difference(manifest_, place(), match);
    const std::string differs =
        noted || !tree.empty() ? tree : difference_in_place(manifest_, manifest::Match::kBytes);
    if (differs.empty()) {
        if (options_.replacement) options_.replacement->accept_existing();
        const auto extra =
            options_.force ? std::vector<std::string>() : manifest::extra_paths(manifest_, place());
        if (!extra.empty())
            listener_.on_warning(
                fmt::format("{} contains {} that the torrent does not list, such as {}: --force deletes them",
                            place().string(), count_of(extra.size(), "file"), printable(extra.front())));
        return true;
    }
    refuse_other_content(differs);
    // If only the tree differs, for example by a file that was dropped, the bytes need not be downloaded.
    if (older_.empty() && !tree.empty() &&
        tree_difference(manifest_, place(), manifest::Match::kBytes).empty())
        older_ = place();
    return false;
}

bool DownloadContent::has_files_in_place() {
    std::vector<bool> held = selection_.wanted;
    for (std::size_t i = 0; i < held.size(); ++i)
        held[i] = held[i] && is_there(file_path(manifest_, manifest_.files[i], place()));
    const FileSelection there = selection_of(manifest_, held);
    if (there.files == 0) return false;
    const std::string differs = difference_in_place(there.restrict(manifest_), manifest::Match::kTree);
    if (!differs.empty()) {
        refuse_other_content(differs);
        return false;
    }
    if (there.files == selection_.files) return true;
    for (std::size_t i = 0; i < held.size(); ++i) held[i] = selection_.wanted[i] && !held[i];
    selection_ = selection_of(manifest_, std::move(held));
    return false;
}

void DownloadContent::refuse_other_content(const std::string& differs) const {
    if (options_.replacement) return options_.replacement->require_replaceable();
    require_no_mount(place(), selection_.all && options_.force);
    if (options_.force) return;
    throw Error(ExitCode::kMismatch, place().string(),
                fmt::format("already exists with different content ({})", differs),
                "replace it with --force, or choose another directory with -o");
}

TorrentSpec DownloadContent::prepare() {
    if (is_there(place())) require_no_mount(place(), false);
    TorrentSpec spec;
    spec.folder = open();
    if (options_.replacement) options_.replacement->prepare(*staging_);
    spec.file_choices = selection_.choices;
    staging_->save_manifest(manifest_bytes_);
    require_letter_case(manifest_, options_.target);
    require_space();
    take_over(spec);
    return spec;
}

TorrentSpec DownloadContent::prepare_without_blocks() {
    blocks_.clear();
    TorrentSpec spec;
    spec.folder = staging_->session_folder();
    spec.file_choices = selection_.choices;
    spec.have = good_pieces(manifest_bytes_, manifest_, staged(), checking());
    return spec;
}

std::uint64_t DownloadContent::missing_space() const {
    return client::missing_space(selection_.restrict(manifest_), staged());
}

void DownloadContent::require_space() const {
    const auto free = FreeSpace::of(options_.target);
    if (!free) return;
    const std::uint64_t needed = missing_space();
    const bool others = needed <= free->bytes() && options_.promised_space;
    const std::uint64_t promised = others ? options_.promised_space(free->bytes() - needed) : 0;
    if (const auto shortage = free->shortage(manifest_.name, needed, promised,
                                             "free some space, or choose another directory with -o"))
        throw Error(*shortage);
}

/// Of an earlier run that wanted more: they would be delivered unfinished.
void DownloadContent::drop_unwanted_files() const {
    for (std::size_t i = 0; i < manifest_.files.size(); ++i) {
        if (selection_.wanted[i] || manifest_.files[i].pad) continue;
        std::error_code ignored;
        fs::remove(file_path(manifest_, manifest_.files[i], staged()), ignored);
    }
}

/// Copies the older version. An earlier run has got more than that, but for one that ended within its first
/// piece.
void DownloadContent::start_from_older(const manifest::Manifest& chosen,
                                       const std::optional<ResumeRecord>& record) {
    if (is_there(staged())) {
        if (!record || std::find(record->have.begin(), record->have.end(), true) != record->have.end())
            return;
        fs::remove_all(staged());
    }
    reuse_content(chosen, older_, staged(), checking());
}

void DownloadContent::take_over(TorrentSpec& spec) {
    if (!selection_.all) drop_unwanted_files();
    const manifest::Manifest chosen = selection_.restrict(manifest_);
    const bool reuses = !older_.empty();
    if (!reuses && !is_there(staged())) {
        spec.have.assign(manifest_.piece_count, false);
        return;
    }
    drop_unconfirmed_cache(staged());
    const auto saved = staging_->load_resume();
    const auto record = saved ? decode_resume_record(*saved) : std::nullopt;
    if (reuses) start_from_older(chosen, record);
    const bool same_files = record && record->file_choices == selection_.choices;
    if (same_files && record->have.size() == manifest_.piece_count &&
        untouched(*record, manifest_, staged())) {
        spec.have = record->have;
        spec.swarm_state = record->swarm_state;
    } else if (reuses) {
        KnownContent known;
        if (options_.replacement) known.older_files = options_.replacement->reusable_files();
        HeldContent held = reuse_chunks(manifest_bytes_, chosen, older_, staged(), checking(), known);
        spec.have = std::move(held.pieces);
        spec.blocks = blocks_ = std::move(held.blocks);
    } else {
        // Killed, or somebody touched the files: only their content can be believed.
        spec.have = good_pieces(manifest_bytes_, manifest_, staged(), checking());
    }
    const auto have = std::count(spec.have.begin(), spec.have.end(), true);
    listener_.on_resumed(static_cast<std::uint32_t>(have), selection_.pieces);
}

void DownloadContent::add_piece_layers(const manifest::PieceLayers& layers) {
    manifest_bytes_ = manifest::add_piece_layers(manifest_bytes_, layers, label_);
    manifest_.files_without_layer = 0;
    staging_->save_manifest(manifest_bytes_);
}

void DownloadContent::save(const ResumeDataReady& data, bool at_rest) {
    ResumeRecord record{data.have, data.swarm_state, {}, selection_.choices};
    if (at_rest)
        for (const manifest::FileEntry& file : manifest_.files)
            record.stamps.push_back(stamp_of(file_path(manifest_, file, staged())));
    staging_->save_resume(encode_resume_record(record));
}

void DownloadContent::deliver() {
    const OldContent old = !options_.force     ? OldContent::kRefuse
                           : options_.keep_old ? OldContent::kKeep
                                               : OldContent::kRemove;
    finish_tree(selection_.restrict(manifest_), staged(),
                selection_.all ? manifest::Match::kExact : manifest::Match::kTree);
    if (options_.replacement) options_.replacement->set_staged_attributes(*staging_);
    if (options_.sync) staging_->sync();
    if (options_.replacement) {
        options_.replacement->deliver(*staging_);
    } else if (selection_.all) {
        staging_->deliver(manifest_.name, old);
        note_verified(manifest_, place());
    } else {
        std::vector<std::string> files;
        for (const manifest::FileEntry& file : selection_.restrict(manifest_).files)
            files.push_back(file.path);
        staging_->deliver_files(manifest_.name, files, old);
    }
    delivered_ = true;
}

void DownloadContent::watch() {
    watch_.emplace(selection_.restrict(manifest_), place());
}

std::string DownloadContent::changed() {
    constexpr std::size_t kLooksAtOnce = 200;
    return watch_ ? watch_->changed(kLooksAtOnce, false) : "";
}

void DownloadContent::require_unchanged(const std::string& seen) {
    const std::string differs = difference(manifest_bytes_, selection_.restrict(manifest_), place(),
                                           manifest::Match::kBytes, checking());
    if (!differs.empty())
        throw Error(ExitCode::kMismatch, place().string(),
                    fmt::format("changed while it was being seeded: {}, {}", seen, differs),
                    "create a new torrent, or restore the original content");
    watch();
}

void DownloadContent::close() {
    if (!staging_) return;
    if (delivered_) {
        staging_->remove();
    } else if (leftover_) {
        staging_->remove_leftovers();
    } else {
        staging_->remove_if_unused();
    }
    staging_.reset();
    locked_ = false;
}

}  // namespace shoal::client
