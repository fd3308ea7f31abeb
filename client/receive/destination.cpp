#include "client/receive/destination.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/replacement/replacement.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/letter_case.hpp"
#include "client/receive/staging/link_check.hpp"
#include "client/receive/staging/mount_points.hpp"

namespace shoal::client {

namespace fs = std::filesystem;
using manifest::FileEntry;
using manifest::Match;

namespace {

std::vector<std::string> paths_of(const manifest::Manifest& manifest) {
    std::vector<std::string> paths;
    paths.reserve(manifest.files.size());
    for (const FileEntry& file : manifest.files) paths.push_back(file.path);
    return paths;
}

}  // namespace

fs::path Destination::path() const {
    return replacement_ != nullptr ? replacement_->destination() : fs::path(record_.folder) / record_.name;
}

fs::path Destination::content_path() const {
    return record_.is_staged() ? staging_layout().content(record_.name) : path();
}

bool Destination::reads_in_place() const {
    return replacement_ != nullptr && record_.is_staged() &&
           !replacement_->existing().pieces_in_place().empty();
}

manifest::Manifest Destination::wanted(const Manifest& manifest) const {
    if (replacement_ != nullptr) return replacement_->staged_files();
    return part_of(manifest, [this](std::uint32_t file, const auto&) { return record_.wants(file); });
}

manifest::Manifest Destination::incoming(const Manifest& manifest) const {
    return part_of(manifest, [this](std::uint32_t file, const auto&) {
        return record_.wants(file) && !record_.is_placed(file);
    });
}

void Destination::choose(bool read_only) {
    const bool trusted = !record_.is_unverified() && !record_.is_displaced();
    record_.state_ = trusted ? State::kOwned : State::kUnverified;
    if (!read_only && !is_there(path())) stage();
}

void Destination::start_over(bool read_only) {
    record_.placed_.clear();
    staging_.reset();
    choose(read_only);
}

void Destination::stage() {
    record_.state_ = State::kStaged;
    record_.placed_.clear();
    if (record_.may_replace_ && record_.reuse.empty() && is_there(path())) record_.reuse = path();
}

void Destination::distrust() {
    record_.state_ = record_.is_staged() ? State::kStagedUnverified : State::kUnverified;
}

void Destination::accept(bool complete) {
    record_.state_ = record_.is_staged() ? State::kStaged : State::kOwned;
    if (!complete) return;
    record_.may_replace_ = false;
    record_.reuse.clear();
}

void Destination::set_placed(std::vector<bool> placed) {
    record_.placed_ = all_set(placed) ? std::vector<bool>() : std::move(placed);
}

bool Destination::stage_missing_files(const Manifest& manifest, const std::vector<bool>& whole) {
    const std::vector<bool> before = record_.placed_;
    std::vector<bool> placed;
    for_each_file(manifest, [&](std::uint32_t number, const FileEntry& file) {
        placed.push_back(record_.is_placed(number) && whole.at(number) &&
                         is_there(file_path(manifest, file, path())));
    });
    set_placed(std::move(placed));
    return record_.placed_ != before;
}

std::string Destination::verify(const std::string& manifest_bytes, const Manifest& manifest, bool trust_note,
                                const manifest::CreateProgressFunction& progress) {
    const fs::path root = path();
    if (!is_there(root)) return {};
    const auto compare = [&](const Manifest& part, Match match) -> std::string {
        try {
            return difference(manifest_bytes, part, root, match, progress);
        } catch (const Error& failure) {
            // A new download is the remedy for a file with a bad sector.
            if (record_.may_replace_ && failure.error_number() == EIO) return failure.what();
            throw;
        }
    };
    if (replacement_ != nullptr) {
        if (!replacement_->is_up_to_date()) return "it is another version";
        replacement_->accept_existing(manifest_bytes);
    } else if (!record_.wants_all() && fs::is_directory(fs::symlink_status(root))) {
        std::vector<std::int8_t> absent = record_.file_choices;
        const Manifest present = part_of(manifest, [&](std::uint32_t number, const FileEntry& file) {
            return is_there(root / file.path) && std::exchange(absent.at(number), kUnwanted) != kUnwanted;
        });
        if (present.files.empty()) return {};
        if (std::string differs = compare(present, Match::kTree); !differs.empty()) return differs;
        if (std::ranges::max(absent) != kUnwanted) {
            record_.file_choices = std::move(absent);
            return {};
        }
    } else {
        const Match match = record_.may_replace_ ? Match::kExact : Match::kTree;
        std::string differs = tree_difference(manifest, root, match);
        if (differs.empty() && !(trust_note && is_noted_verified(manifest, root)))
            differs = compare(manifest, Match::kBytes);
        if (!differs.empty()) return differs;
    }
    record_.state_ = State::kOwned;
    return {};
}

std::string Destination::compare_tree(const Manifest& manifest, Match match) const {
    const Manifest main = part_of(manifest, [this](std::uint32_t file, const auto&) {
        return record_.wants(file) && (record_.is_staged() || record_.is_placed(file));
    });
    const std::string differs = tree_difference(main, content_path(), match);
    return differs.empty() && record_.awaits_files() ? compare_awaited(manifest) : differs;
}

std::string Destination::compare_awaited(const Manifest& manifest) const {
    const auto missing =
        manifest::compare_tree(incoming(manifest), staging_layout().content(record_.name), Match::kBytes);
    return missing.empty() ? "" : manifest::describe(missing.front());
}

std::optional<fs::path> Destination::find_link(const Manifest& manifest) const {
    return link_in_the_way(record_.folder, record_.is_staged() ? staging_layout().content_folder() : "",
                           manifest);
}

std::optional<fs::path> Destination::find_obstacle(const Manifest& manifest) const {
    if (record_.may_replace_ || !is_there(path())) return std::nullopt;
    if (record_.is_staged()) return path();
    for (const std::string& file : paths_of(incoming(manifest)))
        if (is_there(path() / file)) return path() / file;
    return std::nullopt;
}

void Destination::require_replaceable(bool everything) const {
    if (!is_there(path())) return;
    if (replacement_ != nullptr) return replacement_->require_replaceable();
    require_no_mount(path(), everything && record_.wants_all());
}

StagingFolder& Destination::staging() {
    using enum StagingFolder::Access;
    if (!staging_)
        staging_ = std::make_unique<StagingFolder>(record_.folder, record_.hash,
                                                   replacement_ != nullptr ? kPrivate : kByUmask);
    return *staging_;
}

void Destination::prepare(const Manifest& manifest) {
    staging().open();
    if (replacement_ != nullptr) replacement_->prepare(*staging_);
    require_letter_case(manifest, staging_->content(""));
}

std::uint64_t Destination::missing_space(const Manifest& manifest) const {
    if (replacement_ != nullptr) return replacement_->missing_space(content_path());
    return client::missing_space(wanted(manifest), content_path());
}

std::map<std::uint32_t, std::string> Destination::staged_paths(const Manifest& manifest) const {
    std::map<std::uint32_t, std::string> paths;
    if (reads_in_place()) {
        const fs::path root = content_path().lexically_relative(path().parent_path());
        const std::vector<FileEntry> staged = wanted(manifest).files;
        for_each_file(manifest, [&](std::uint32_t number, const FileEntry& file) {
            if (paths.size() < staged.size() && staged[paths.size()].path == file.path)
                paths[number] = root / file.path;
        });
    }
    if (record_.is_staged() || !record_.is_partial()) return paths;
    const fs::path root = staging_layout().content_folder() / record_.name;
    for_each_file(manifest, [&](std::uint32_t number, const FileEntry& file) {
        if (!record_.is_placed(number)) paths[number] = root / file.path;
    });
    return paths;
}

ReuseJob Destination::reuse_job(std::string manifest_bytes, const Manifest& manifest,
                                OlderVersion older) const {
    older.path = record_.reuse;
    if (replacement_ != nullptr) {
        older.files = replacement_->reusable().files;
        older.pieces = replacement_->existing().pieces_in_place();
        older.pieces.resize(manifest.piece_count);
    }
    return std::bind_front(reuse_older_version, std::move(manifest_bytes), wanted(manifest), std::move(older),
                           content_path());
}

void Destination::deliver(const Manifest& manifest, const DeliveryOptions& options) {
    const bool whole = record_.is_staged() && record_.wants_all();
    const Manifest files = incoming(manifest);
    require_same_stamps(linked_);
    finish_tree(files, staging().content(record_.name), whole ? Match::kExact : Match::kTree);
    if (options.sync) staging_->sync();
    if (options.before_rename) options.before_rename();
    OldContent old = options.keep_old || record_.keep_old ? OldContent::kKeep : OldContent::kRemove;
    if (!record_.may_replace_) old = OldContent::kRefuse;
    delivered_.clear();
    if (whole) return staging_->deliver(record_.name, old, options.durable);
    staging_->deliver_files(record_.name, paths_of(files), old);
    note_delivered(manifest, paths_of(files));
}

void Destination::note_delivered(const Manifest& manifest, const std::vector<std::string>& files) {
    const manifest::PathSet moved(files.begin(), files.end());
    delivered_.clear();
    for_each_file(manifest, [&](std::uint32_t number, const FileEntry& file) {
        delivered_.push_back(record_.is_placed(number) || moved.contains(file.path));
    });
    if (all_set(delivered_)) create_tree_entries(manifest, path());
}

bool Destination::resume_delivery(const Manifest& manifest) {
    if (staging().finish_delivery(record_.name) != StagingFolder::Delivery::kOver) return false;
    const std::vector<std::string> files = staging_->noted_files();
    if (!record_.is_staged() && files != paths_of(incoming(manifest))) return false;
    if (!files.empty()) note_delivered(manifest, files);
    return true;
}

void Destination::commit() {
    // Content that is being checked stays so.
    record_.state_ = record_.is_unverified() ? State::kUnverified : State::kOwned;
    record_.may_replace_ = false;
    record_.reuse.clear();
    set_placed(std::exchange(delivered_, {}));
    linked_ = std::vector<StampedFile>();
}

bool Destination::recover(const Manifest& manifest, const std::function<void()>& save) {
    using enum StagingFolder::Delivery;
    StagingFolder staging = staging_layout();
    const bool staged = record_.is_staged();
    if (staged && !is_there(path()) && !is_there(staging.folder())) return false;  // as most torrents begin
    const auto delivery = staged || record_.is_partial() ? staging.finish_delivery(record_.name) : kNone;
    // A delivery that replaces nothing leaves no note.
    std::error_code error;
    const bool moved =
        staged && !record_.may_replace_ && !fs::exists(content_path(), error) && fs::exists(path(), error);
    if (delivery == kOver || moved) {
        delivered_.clear();
        if (staged) staging.deliver_rest(record_.name);
        if (const auto files = staging.noted_files(); !staged || !files.empty())
            note_delivered(manifest, files);
        commit();
        save();
        if (staged || !record_.awaits_files()) staging.remove_leftovers();
        return true;
    }
    if (staged) return delivery == kBegun;  // some files may have been exchanged
    if (is_there(path())) return false;
    stage();
    save();
    return true;
}

bool Destination::reconcile(const Manifest& manifest, Match match, std::vector<bool>& have, bool was_done,
                            const std::function<bool()>& is_shared) {
    if (!record_.is_owned()) return false;
    const std::vector<bool> whole = whole_files(manifest, have);
    const auto placed_are_whole = [&] {
        for (std::size_t file = 0; file < whole.size(); ++file)
            if (record_.wants(file) && record_.is_placed(file) && !whole[file]) return false;
        return true;
    };
    if (record_.is_partial()) {
        stage_missing_files(manifest, std::vector<bool>(whole.size(), true));
    } else if (was_done && !record_.file_choices.empty()) {
        // Files that have their sizes at the final path were delivered whole, after the pieces were stored.
        if (!placed_are_whole() && compare_tree(manifest, match).empty()) have.clear();
        if (any_set(have)) stage_missing_files(manifest, whole);
    }
    if (all_set(have)) return true;
    if (any_set(have) && was_done && record_.is_partial() && placed_are_whole() && !is_shared())
        return !record_.awaits_files();
    if (std::error_code error; fs::exists(path(), error)) distrust();
    return false;
}

}  // namespace shoal::client
