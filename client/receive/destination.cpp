#include "client/receive/destination.hpp"

#include <algorithm>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/receive/empty_directory.hpp"
#include "client/receive/replacement/version_switch.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/letter_case.hpp"
#include "client/receive/staging/link_check.hpp"
#include "client/receive/update/directories.hpp"

namespace shoal::client {

namespace fs = std::filesystem;
using manifest::FileEntry;
using manifest::Match;

namespace {

bool is_vacant(const fs::path& path) {
    return !is_there(path) || is_empty_directory(path);
}

}  // namespace

fs::path Destination::content_path() const {
    return record_.is_staged() ? staging_layout().content(record_.name) : path();
}

bool Destination::reads_in_place() const {
    return record_.is_staged() && !method_.pieces_in_place().empty();
}

void Destination::choose(bool read_only) {
    const bool trusted = !record_.is_unverified() && !record_.is_displaced();
    record_.state_ = trusted ? State::kOwned : State::kUnverified;
    if (!read_only && is_vacant(path())) stage();
}

void Destination::start_over(bool read_only) {
    record_.placed_.clear();
    staging_.reset();
    choose(read_only);
}

void Destination::stage() {
    record_.state_ = State::kStaged;
    record_.placed_.clear();
    if (record_.may_replace() && record_.reuse.empty() && is_there(path())) record_.reuse = path();
}

void Destination::accept(bool complete) {
    record_.state_ = record_.is_staged() ? State::kStaged : State::kOwned;
    if (!complete) return;
    record_.permission_ = Permission::kNone;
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

std::string Destination::verify(const Manifest& manifest, const DeliveryMethod::Inspection& inspection) {
    if (&method_ == &exact_ ? is_vacant(path()) : !is_there(path())) return {};
    const DeliveryMethod::Finding finding = method_.inspect(manifest, inspection);
    if (finding.complete) record_.state_ = State::kOwned;
    return finding.differs;
}

std::string Destination::compare_tree(const Manifest& manifest, Match match) const {
    const Manifest main = part_of(manifest, [this](std::uint32_t file, const auto&) {
        return record_.wants(file) && (record_.is_staged() || record_.is_placed(file));
    });
    const std::string differs = tree_difference(main, content_path(), match);
    return differs.empty() && record_.awaits_files() ? compare_awaited(manifest) : differs;
}

std::string Destination::compare_awaited(const Manifest& manifest) const {
    const auto missing = manifest::compare_tree(incoming_files(manifest, record_),
                                                staging_layout().content(record_.name), Match::kBytes);
    return missing.empty() ? "" : manifest::describe(missing.front());
}

std::optional<fs::path> Destination::find_link(const Manifest& manifest) const {
    return link_in_the_way(record_.folder, record_.is_staged() ? staging_layout().content_folder() : "",
                           manifest);
}

std::optional<fs::path> Destination::find_obstacle(const Manifest& manifest) const {
    if (record_.may_replace() || is_vacant(path())) return std::nullopt;
    if (record_.is_staged()) return path();
    for (const std::string& file : paths_of(incoming_files(manifest, record_)))
        if (is_there(path() / file)) return path() / file;
    return std::nullopt;
}

void Destination::require_replaceable(bool everything) const {
    if (is_there(path())) method_.require_replaceable(everything);
}

StagingFolder& Destination::staging() {
    if (!staging_)
        staging_ = std::make_unique<StagingFolder>(record_.folder, record_.hash, method_.staging_access());
    return *staging_;
}

void Destination::prepare(const Manifest& manifest) {
    staging().open();
    protect_directory(manifest, staging_->folder());
    method_.prepare(*staging_);
    require_letter_case(manifest, staging_->content(""));
}

void Destination::stage_everything(const DeliveryMethod::Inspection& inspection) {
    method_.stage_everything(inspection);
    stages_everything_ = true;
    linked_.clear();
    stage();
}

std::uint64_t Destination::missing_space(const Manifest& manifest) const {
    return method_.missing_space(manifest, content_path());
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

bool Destination::shares_files() const {
    std::error_code missing;
    return &method_ == &exact_ && record_.may_replace() && !record_.keep_old && !stages_everything_ &&
           is_directory(symlink_status(path(), missing)) && may_keep_directory(path());
}

ReuseJob Destination::reuse_job(std::string manifest_bytes, const Manifest& manifest,
                                OlderVersion older) const {
    older.path = record_.reuse;
    if (!manifest.single_file && shares_files()) older.replaced = path();
    older.files = method_.reusable_files();
    if (older.files) older.pieces.resize(manifest.piece_count);
    older.pieces = either(std::move(older.pieces), method_.pieces_in_place());
    return std::bind_front(reuse_older_version, std::move(manifest_bytes), wanted(manifest), std::move(older),
                           content_path());
}

std::vector<fs::path> Destination::replaced_files(const Manifest& manifest, std::uint64_t min_bytes) const {
    if (!record_.may_replace() || manifest.total_size < min_bytes) return {};
    std::vector<fs::path> paths;
    for (const FileEntry& file : wanted(manifest).files)
        if (file.size >= min_bytes) paths.push_back(file_path(manifest, file, path()));
    for (const std::string& file : method_.removed_files()) paths.push_back(path() / file);
    return paths;
}

bool Destination::deliver(const Manifest& manifest, DeliveryOptions options) {
    const bool whole = record_.is_staged() && record_.wants_all();
    if (shares_files() && !have_same_stamps(linked_)) return false;
    options.before_rename = [this, next = std::move(options.before_rename)] {
        require_same_stamps(linked_);
        if (next) next();
    };
    delivered_.clear();
    if (!method_.deliver(manifest, staging(), options)) return false;
    if (!whole) note_delivered(manifest, paths_of(incoming_files(manifest, record_)));
    return true;
}

void Destination::note_delivered(const Manifest& manifest, const std::vector<std::string>& files) {
    const manifest::PathSet moved(files.begin(), files.end());
    delivered_.clear();
    for_each_file(manifest, [&](std::uint32_t number, const FileEntry& file) {
        delivered_.push_back(record_.is_placed(number) || moved.contains(file.path));
    });
    if (!all_set(delivered_)) return;
    create_tree_entries(manifest, path());
    restrict_private(manifest, path());
}

bool Destination::resume_delivery(const Manifest& manifest) {
    if (&method_ == &exact_) resume_switch(path(), &staging());
    if (staging().finish_delivery(record_.name) != StagingFolder::Delivery::kOver) return false;
    const std::vector<std::string> files = staging_->noted_files();
    if (!record_.is_staged() && files != paths_of(incoming_files(manifest, record_))) return false;
    if (!files.empty()) note_delivered(manifest, files);
    return true;
}

void Destination::commit() {
    // Content that is being checked stays so.
    record_.state_ = record_.is_unverified() ? State::kUnverified : State::kOwned;
    record_.permission_ = Permission::kNone;
    record_.reuse.clear();
    set_placed(std::exchange(delivered_, {}));
    linked_ = std::vector<StampedFile>();
    stages_everything_ = false;
}

void Destination::commit_recovered(const Manifest& manifest, const std::vector<std::string>& files) {
    delivered_.clear();
    if (!record_.is_staged() || !files.empty()) note_delivered(manifest, files);
    commit();
}

}  // namespace shoal::client
