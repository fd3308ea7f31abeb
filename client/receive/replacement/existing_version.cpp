#include "client/receive/replacement/existing_version.hpp"

#include <algorithm>
#include <array>
#include <system_error>
#include <utility>

#include "client/content/rewritten_files.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/update/directories.hpp"
#include "client/receive/update/tree_comparison.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_io.hpp"
#include "hashing/algorithm.hpp"
#include "manifest/draft.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

void set_pieces(std::vector<bool>& pieces, const PieceGroup& group, bool value) {
    for (std::size_t piece = group.first_piece; piece < group.end_piece; ++piece) pieces[piece] = value;
}

}  // namespace

ExistingVersion::ExistingVersion(fs::path root, const manifest::Manifest& manifest,
                                 const TreeListing& listing)
    : root_(std::move(root)),
      manifest_(manifest),
      listing_(listing),
      boot_(hides_mapped_writes(root_) ? "" : boot_of_machine()),
      right_(listing.size()),
      in_place_(listing.size()),
      missing_bytes_(manifest.total_size) {
    ListingCursor cursor(listing);
    for (const manifest::FileEntry& file : manifest.files)
        entries_.push_back(file.pad ? nullptr
                                    : cursor.find(manifest.single_file ? std::string_view() : file.path));
    for (const PieceGroup& range : piece_groups(manifest)) {
        Group& group = groups_.emplace_back(Group{range, {}});
        for (std::size_t i = range.first_file; i < range.end_file; ++i)
            if (entries_[i] != nullptr && manifest.files[i].size > 0)
                group.files.push_back({manifest.files[i], *entries_[i]});
    }
}

void ExistingVersion::compare_shapes(const PresentEntries& present) {
    for (std::size_t number = 0; number < present.size(); ++number)
        right_[number] = present[number].has_value();
    const auto compare_link = [&](const std::string& path, const ListedEntry& entry,
                                  const std::string& text) {
        std::error_code gone;
        set_right(entry, present[entry.number] && fs::read_symlink(root_ / path, gone).native() == text);
    };
    const bool has_modes = manifest::stores_modes(root_);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        const manifest::FileEntry& file = manifest_.files[i];
        if (file.pad || !is_right(*entries_[i])) continue;
        const EntryStatus& status = *present[entries_[i]->number];
        if (file.symlink.empty())
            set_right(*entries_[i], status.stamp.size == file.size &&
                                        (!has_modes || ((status.mode & S_IXUSR) != 0) == file.executable));
        else
            compare_link(file.path, *entries_[i], manifest::link_text(file.path, file.symlink));
    }
    for (const manifest::TreeEntry& exact : manifest_.tree_entries)
        if (!exact.link.empty()) compare_link(exact.path, listing_.at(exact.path), exact.link);
}

bool ExistingVersion::all_right(const Group& group) const {
    return std::ranges::all_of(group.files, [this](const File& one) { return is_right(one.entry); });
}

std::string ExistingVersion::digest_of(const Group& group, std::string_view hashes,
                                       const PresentEntries& present) const {
    constexpr std::size_t kHash = sizeof(hashing::Sha1Digest);
    std::string facts = boot_;
    facts += hashes.substr(group.range.first_piece * kHash,
                           (group.range.end_piece - group.range.first_piece) * kHash);
    for (const File& one : group.files) {
        const FileStamp& stamp = present[one.entry.number]->stamp;
        const std::array<std::int64_t, 4> numbers{static_cast<std::int64_t>(stamp.inode),
                                                  static_cast<std::int64_t>(stamp.size), stamp.modified_ns,
                                                  stamp.changed_ns};
        facts.append(reinterpret_cast<const char*>(numbers.data()), sizeof numbers);
    }
    return sha256_hex(facts);
}

void ExistingVersion::compare(const std::string& manifest_bytes, const PresentEntries& present,
                              const std::function<bool(const std::string&)>& trusted,
                              const manifest::CreateProgressFunction& progress) {
    compare_shapes(present);
    const std::string_view hashes = manifest::v1_hashes_of(manifest_bytes);
    std::vector<bool> good(manifest_.piece_count, true);
    std::vector<const Group*> incomplete;
    std::vector<const Group*> unknown;
    for (Group& group : groups_) {
        group.has_hashes = true;
        for (std::size_t piece = group.range.first_piece; piece < group.range.end_piece; ++piece)
            if (manifest::is_placeholder(hashes, piece)) group.has_hashes = false;
        if (!group.has_hashes ||
            std::ranges::any_of(group.files, [&](const File& one) { return !present[one.entry.number]; })) {
            incomplete.push_back(&group);
        } else if (const std::string digest = digest_of(group, hashes, present);
                   !hashed_.contains_digest(digest) && (boot_.empty() || !trusted(digest))) {
            set_pieces(good, group.range, false);
            unknown.push_back(&group);
        }
    }
    if (!unknown.empty()) {
        const RewrittenFiles rewritten =
            find_rewritten_files(manifest_bytes, manifest_, root_, good, progress);
        good = either(good, matching_pieces(manifest_bytes, manifest_, root_, either(good, rewritten.pieces),
                                            progress));
    }
    for (const Group* group : incomplete) set_pieces(good, group->range, false);
    missing_bytes_ = 0;
    for (const Group& group : groups_) {
        std::uint64_t missing = 0;
        for (std::size_t piece = group.range.first_piece; piece < group.range.end_piece; ++piece)
            if (!good[piece]) missing += manifest_.piece_size;
        if (missing == 0) continue;
        std::uint64_t bytes = 0;
        for (const File& one : group.files) {
            set_right(one.entry, false);
            bytes += one.file.size;
        }
        missing_bytes_ += std::min(missing, bytes);
    }
    for (const Group* group : unknown)
        if (all_right(*group)) hashed_.add_digest(digest_of(*group, hashes, present));
    found_pieces_ = std::move(good);
}

void ExistingVersion::leave_in_place(const Predicate& usable) {
    pieces_in_place_.clear();
    for (const Group& group : groups_) {
        const bool stays = all_right(group) && std::ranges::all_of(group.files, [&](const File& one) {
                               return usable(one.entry);
                           });
        for (const File& one : group.files) in_place_[one.entry.number] = stays;
        if (!stays) continue;
        pieces_in_place_.resize(manifest_.piece_count);
        set_pieces(pieces_in_place_, group.range, true);
    }
}

bool ExistingVersion::compare_with_staged(const fs::path& staged, const PresentEntries& before,
                                          const PresentEntries& present,
                                          const manifest::CreateProgressFunction& progress) {
    const std::vector<bool> was_right = right_;
    compare_shapes(present);
    for (const Group& group : groups_) {
        for (const auto& [file, entry] : group.files) {
            const bool untouched = is_right(entry) && before[entry.number] &&
                                   before[entry.number]->stamp == present[entry.number]->stamp;
            if (is_in_place(entry) && !untouched) return false;
            // The pieces of a file that is alone in its group have decided already.
            if (untouched && (was_right[entry.number] || (group.files.size() == 1 && group.has_hashes)))
                set_right(entry, was_right[entry.number]);
            else if (is_right(entry))
                set_right(entry, have_equal_bytes(file_path(manifest_, file, root_),
                                                  file_path(manifest_, file, staged), progress));
        }
    }
    return true;
}

void ExistingVersion::add_digests(std::string_view manifest_bytes, const PresentEntries& present,
                                  FileSet& record) const {
    const std::string_view hashes = manifest::v1_hashes_of(manifest_bytes);
    for (const Group& group : groups_)
        if (all_right(group)) record.add_digest(digest_of(group, hashes, present));
}

manifest::Manifest ExistingVersion::part(
    const std::function<bool(const manifest::FileEntry&, const ListedEntry&)>& chosen) const {
    manifest::Manifest part;
    part.piece_size = manifest_.piece_size;
    part.name = manifest_.name;
    part.single_file = manifest_.single_file;
    part.files.reserve(entries_.size());
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        const manifest::FileEntry& file = manifest_.files[i];
        if (file.pad || !chosen(file, *entries_[i])) continue;
        part.files.push_back(file);
        part.total_size += file.size;
    }
    return part;
}

}  // namespace shoal::client
