#include "client/receive/staged_files.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/for_each_index.hpp"
#include "common/posix/lost_writes.hpp"
#include "hashing/holes.hpp"

namespace shoal::client {
namespace {

/// Returns `pieces` without `others`. Either may be shorter.
std::vector<bool> without_pieces(std::vector<bool> pieces, const std::vector<bool>& others) {
    for (std::size_t piece = 0; piece < std::min(pieces.size(), others.size()); ++piece)
        if (others[piece]) pieces[piece] = false;
    return pieces;
}

/// Removes all but `others`, which may be shorter, from `pieces`.
void keep_only(std::vector<bool>& pieces, const std::vector<bool>& others) {
    for (std::size_t piece = 0; piece < pieces.size(); ++piece)
        if (piece >= others.size() || !others[piece]) pieces[piece] = false;
}

}  // namespace

struct StagedFiles::File {
    std::size_t entry = 0;   ///< in the manifest
    std::size_t number = 0;  ///< without padding
    std::uint64_t offset = 0;
    std::uint64_t size = 0;
    std::string path;
};

StagedFiles::StagedFiles(const Destination& destination, const Manifest& manifest)
    : destination_(destination),
      piece_size_(manifest.piece_size),
      is_v1_(manifest.info_hash_v2.empty()),
      lost_(manifest.piece_count),
      unchecked_(manifest.piece_count) {
    for (const manifest::FileEntry& file : manifest.files) is_padding_.push_back(file.pad);
    written_ =
        std::make_shared<WrittenFiles>(static_cast<std::size_t>(std::ranges::count(is_padding_, false)),
                                       reports_errors_late(destination.record().folder));
}

StagedFiles::StagedFiles(const Destination& destination, const Manifest& manifest, const StampsByPath& stamps)
    : StagedFiles(destination, manifest) {
    if (stamps.empty()) return;
    for (const File& file : list(manifest))
        if (const auto stamp = stamps.find(file.path); stamp != stamps.end())
            written_->reset(file.number, stamp->second);
}

StagedFiles::StagedFiles(const Destination& destination, const Manifest& manifest,
                         const std::vector<bool>& have, const ResumeRecord& record)
    : StagedFiles(destination, manifest) {
    const bool applies = record.stamps.size() == manifest.files.size() &&
                         record.file_choices == destination.record().file_choices;
    // After a power cut, a file can have its last size and times without its last data.
    const bool trusted = applies && is_current_boot(record.boot);
    add_unchecked(trusted ? without_pieces(have, without_pieces(record.have, record.unchecked)) : have);
    const std::vector<File> files = list(manifest);
    // A short file is an unfinished copy of an older version, which may be made again.
    for (const File& file : files)
        if (applies && record.stamps[file.entry]) {
            written_->reset(file.number, record.stamps[file.entry]);
            if (record.stamps[file.entry]->size != file.size) written_->mark_changed(file.number);
        }
    compare(files);
    keep_only(unchecked_, have);
    if (is_piecewise()) lose_missing_data(files);
    lose_unchecked_holes(manifest);
}

std::vector<StagedFiles::File> StagedFiles::list(const Manifest& manifest) const {
    const DestinationRecord& record = destination_.record();
    const std::filesystem::path root = destination_.staging_layout().content(record.name);
    const std::vector<bool>& in_place = destination_.pieces_in_place();
    // The destination compares these itself, because this process changes their ctimes.
    const manifest::PathSet linked = path_set(destination_.linked());
    std::vector<File> files;
    File file;
    for (const manifest::FileEntry& entry : manifest.files) {
        if (!entry.pad && entry.size > 0 && record.wants(file.number) && !record.is_placed(file.number) &&
            (in_place.empty() || !in_place.at(file.offset / piece_size_))) {
            file.size = entry.size;
            file.path = file_path_text(manifest, entry, root);
            if (!linked.contains(file.path)) files.push_back(file);
        }
        ++file.entry;
        file.number += entry.pad ? 0 : 1;
        file.offset += entry.size;
    }
    return files;
}

bool StagedFiles::is_piecewise() const {
    return is_v1_ && destination_.record().is_staged() && destination_.record().wants_all();
}

void StagedFiles::mark(std::vector<bool>& pieces, const File& file, std::uint64_t offset) const {
    if (offset >= file.size) return;
    for (std::size_t piece = (file.offset + offset) / piece_size_;
         piece * piece_size_ < file.offset + file.size; ++piece)
        pieces.at(piece) = true;
}

std::string StagedFiles::compare(const Manifest& manifest) {
    return compare(list(manifest));
}

std::string StagedFiles::compare(const std::vector<File>& files) {
    std::vector<std::uint8_t> unchanged(files.size());
    for_each_index(files.size(), [&](std::size_t at) {
        unchanged[at] = written_->is_unchanged(files[at].number, [&] { return stamp_of(files[at].path); }) &&
                        written_->expected(files[at].number).value_or(FileStamp()).size <= files[at].size;
    });
    const bool piecewise = is_piecewise();
    std::string changed;
    for (std::size_t at = 0; at < files.size(); ++at) {
        if (unchanged[at] != 0) continue;
        const File& file = files[at];
        const std::optional<FileStamp> present = stamp_of(file.path);
        written_->reset(file.number, present);
        if (changed.empty()) changed = file.path;
        if (!piecewise) continue;
        std::error_code missing;
        const bool usable = present && present->size <= file.size &&
                            is_regular_file(std::filesystem::symlink_status(file.path, missing));
        mark(unchecked_, file, 0);
        mark(lost_, file, usable ? present->size : 0);
    }
    if (!changed.empty() && !piecewise) unchecked_.assign(unchecked_.size(), true);
    changed_ = changed_ || !changed.empty();
    return changed;
}

std::string StagedFiles::find_other_version(const Manifest& manifest) const {
    const std::vector<File> files = list(manifest);
    std::vector<std::uint8_t> same(files.size());
    for_each_index(files.size(), [&](std::size_t at) {
        const std::optional<FileStamp> expected = written_->expected(files[at].number);
        const std::optional<FileStamp> present = stamp_of(files[at].path);
        same[at] = expected && present && present->is_same_version(*expected);
    });
    const auto other = std::ranges::find(same, 0);
    return other == same.end() ? "" : files[static_cast<std::size_t>(other - same.begin())].path;
}

void StagedFiles::lose_missing_data(const std::vector<File>& files) {
    for (const File& file : files)
        mark(lost_, file, written_->expected(file.number).value_or(FileStamp()).size);
}

/// Data that a power cut has lost usually leaves holes, which must not be offered to peers until the check.
void StagedFiles::lose_unchecked_holes(const Manifest& manifest) {
    if (!is_piecewise() || !any_set(unchecked_)) return;
    const hashing::Content content = content_of(manifest, destination_.content_path());
    hashing::HoleFinder holes(content);
    for (std::size_t piece = 0; piece < unchecked_.size(); ++piece) {
        const std::uint64_t start = piece * piece_size_;
        if (unchecked_[piece] && !lost_[piece] &&
            holes.is_hole(start, std::min(piece_size_, content.size() - start)))
            lost_[piece] = true;
    }
}

void StagedFiles::add_unchecked(const std::vector<bool>& pieces) {
    unchecked_ = either(std::move(unchecked_), without_pieces(pieces, destination_.pieces_in_place()));
}

void StagedFiles::set_checked(const std::vector<bool>& matching) {
    lost_ = either(std::move(lost_), without_pieces(unchecked_, matching));
    unchecked_.assign(unchecked_.size(), false);
}

std::size_t StagedFiles::lost_pieces() const {
    return static_cast<std::size_t>(std::ranges::count(lost_, true));
}

bool StagedFiles::needs_full_check() const {
    return any_set(unchecked_) && !is_piecewise();
}

std::vector<bool> StagedFiles::remaining(std::vector<bool> have) const {
    return without_pieces(std::move(have), lost_);
}

std::vector<bool> StagedFiles::begin(const Manifest& manifest, std::vector<bool> have) {
    if (is_piecewise() && any_set(have)) lose_missing_data(list(manifest));
    initial_ = remaining(std::move(have));
    keep_only(unchecked_, initial_);
    lost_.assign(lost_.size(), false);
    changed_ = false;
    return initial_;
}

std::vector<bool> StagedFiles::end(const std::vector<bool>& have) {
    // A session reports no pieces until it has opened the files. It may also have found some damaged.
    add_unchecked(without_pieces(initial_, have));
    return remaining(either(either(std::vector<bool>(lost_.size()), have), initial_));
}

ResumeRecord StagedFiles::record(const std::vector<bool>& have, bool stopped) const {
    ResumeRecord record{remaining(have), {}, {}, destination_.record().file_choices};
    record.unchecked = unchecked_;
    record.stopped = stopped && !written_->has_open_files();
    // A file server may still refuse what was written to an open file.
    if (record.stopped || !written_->is_remote()) record.boot = boot_of_machine();
    const std::chrono::nanoseconds now = time_of_day().time_since_epoch();
    std::size_t number = 0;
    for (const bool padding : is_padding_) {
        auto& stamp = record.stamps.emplace_back(padding ? std::nullopt : written_->expected(number++));
        if (!record.stopped && stamp && stamp->is_racy(now.count())) stamp->changed_ns = 0;
    }
    return record;
}

}  // namespace shoal::client
