#include "client/receive/download/saved_download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/resume_record.hpp"
#include "client/content/verified_note.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/lost_writes.hpp"
#include "hashing/hex_digest.hpp"
#include "hashing/holes.hpp"
#include "manifest/draft.hpp"

namespace shoal::client {
namespace {

using StagedStamps = std::vector<std::optional<FileStamp>>;

StagedStamps staged_stamps(const Destination& destination, const manifest::Manifest& manifest) {
    const std::filesystem::path root = destination.content_path();
    StagedStamps stamps;
    stamps.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files)
        stamps.push_back(file.pad ? std::nullopt : stamp_of(file_path_text(manifest, file, root)));
    return stamps;
}

/// Manifests with the same layout have each piece at the same place in the same files.
std::string layout_of(const manifest::Manifest& manifest) {
    std::string text = fmt::format("{} {}", manifest.piece_size, manifest.single_file);
    for (const manifest::FileEntry& file : manifest.files)
        text += fmt::format("\n{} {} {}", file.size, file.pad, file.path) + '\0';
    return hashing::hex_digest(hashing::Algorithm::kSha256, text);
}

std::string source_digest(const PushedContent& pushed) {
    return hashing::hex_digest(hashing::Algorithm::kSha256, pushed.attributes);
}

/// Drops the pieces of files that are missing or have another size, and distrusts those of changed files.
void compare_staged_files(SavedDownload& saved, const manifest::Manifest& manifest,
                          const StagedStamps& recorded, const StagedStamps& present) {
    std::uint64_t end = 0;
    for (std::size_t number = 0; number < manifest.files.size(); ++number) {
        const manifest::FileEntry& file = manifest.files[number];
        const std::uint64_t begin = std::exchange(end, end + file.size);
        if (file.pad || file.size == 0) continue;
        const bool exists = recorded[number] && present[number] && present[number]->size == file.size;
        if (exists && recorded[number] == present[number]) continue;
        for (std::size_t piece = begin / manifest.piece_size; piece * manifest.piece_size < end; ++piece) {
            if (exists)
                saved.unchecked[piece] = true;
            else
                saved.have[piece] = false;
        }
    }
}

/// Drops the pieces that are not, or are probably not, those of the content that is pushed this time.
void compare_with_source(SavedDownload& saved, const DownloadContent& content) {
    const std::string_view wanted = content.lacks_hashes() ? content.pushed->known_hashes
                                                           : manifest::v1_hashes_of(content.source.manifest);
    for (std::size_t piece = 0; piece < saved.have.size(); ++piece) {
        if (!saved.have[piece]) continue;
        if (manifest::is_placeholder(saved.hashes, piece)) {
            saved.have[piece] = false;
        } else if (wanted.empty() || manifest::is_placeholder(wanted, piece)) {
            ++saved.unknown_pieces;
            saved.have[piece] = saved.is_same_source;
        } else {
            saved.have[piece] =
                manifest::piece_hash(saved.hashes, piece) == manifest::piece_hash(wanted, piece);
        }
    }
}

/// Data that a power cut has lost usually leaves holes, which must not be offered to peers until the check.
void drop_unchecked_holes(SavedDownload& saved, const manifest::Manifest& manifest,
                          const std::filesystem::path& root) {
    const hashing::Content content = content_of(manifest, root);
    hashing::HoleFinder holes(content);
    for (std::size_t piece = 0; piece < saved.have.size(); ++piece) {
        const std::uint64_t start = piece * manifest.piece_size;
        const std::uint64_t bytes = std::min<std::uint64_t>(manifest.piece_size, content.size() - start);
        if (saved.have[piece] && saved.unchecked[piece] && holes.is_hole(start, bytes))
            saved.have[piece] = false;
        if (!saved.have[piece]) saved.unchecked[piece] = false;
    }
}

bool describes(const ResumeRecord& record, const Destination& destination, const DownloadContent& content) {
    const manifest::Manifest& manifest = content.manifest;
    if (record.file_choices != destination.record().file_choices ||
        record.have.size() != manifest.piece_count || record.stamps.size() != manifest.files.size())
        return false;
    // A push takes over the staging directory of another version, and all versions can have one draft.
    return !content.pushed ||
           (record.layout == layout_of(manifest) &&
            record.hashes.size() == manifest.piece_count * manifest::kPlaceholderHash.size());
}

}  // namespace

void save_download(Destination& destination, const DownloadContent& content, const ResumeDataReady& data,
                   const std::vector<bool>& unchecked, bool stopped) {
    const manifest::Manifest& manifest = content.manifest;
    ResumeRecord record{data.have, data.swarm_state, staged_stamps(destination, manifest),
                        destination.record().file_choices};
    record.unchecked = unchecked;
    record.stopped = stopped;
    if (stopped || !reports_errors_late(destination.content_path())) record.boot = boot_of_machine();
    const std::chrono::nanoseconds now = time_of_day().time_since_epoch();
    for (std::optional<FileStamp>& stamp : record.stamps)
        if (!stopped && stamp && stamp->is_racy(now.count())) stamp->changed_ns = 0;
    if (content.pushed) {
        record.layout = layout_of(manifest);
        record.source = source_digest(*content.pushed);
        record.hashes = content.lacks_hashes()
                            ? content.late_hashes->accepted(manifest.piece_count, manifest::kPlaceholderHash)
                            : manifest::v1_hashes_of(content.source.manifest);
        if (!content.late_hashes) record.info_hash = manifest.info_hash();
    }
    destination.staging().save_resume(encode_resume_record(record));
}

std::optional<SavedDownload> load_download(Destination& destination, const DownloadContent& content) {
    const manifest::Manifest& manifest = content.manifest;
    destination.prune(manifest);
    auto record = decode_resume_record(destination.staging().load_resume().value_or(""));
    if (!record) return std::nullopt;
    // The older version has more than a run that ended within its first piece, or that lost writes.
    if (!destination.record().reuse.empty() && !any_set(record->have)) {
        delete_recursively(destination.content_path());
        return std::nullopt;
    }
    if (!describes(*record, destination, content)) return std::nullopt;

    const StagedStamps present = staged_stamps(destination, manifest);
    // After a power cut, a file can have its last size and times without its last data.
    const bool same_boot = !record->boot.empty() && record->boot == boot_of_machine();
    const bool trusted = same_boot && !(content.pushed && content.pushed->checksum);
    SavedDownload saved{record->have, trusted ? record->unchecked : record->have};
    saved.unchecked.resize(manifest.piece_count);
    if (manifest.info_hash_v2.empty() && destination.record().wants_all()) {
        compare_staged_files(saved, manifest, record->stamps, present);
        saved.hashes = content.pushed ? record->hashes : manifest::v1_hashes_of(content.source.manifest);
        saved.is_same_source = !content.pushed || record->source == source_digest(*content.pushed);
        if (content.pushed) compare_with_source(saved, content);
        drop_unchecked_holes(saved, manifest, destination.content_path());
    }
    const bool same_torrent =
        !content.pushed || (!content.late_hashes && record->info_hash == manifest.info_hash());
    saved.is_complete = record->stopped && record->stamps == present && same_torrent &&
                        saved.have == record->have && !destination.reads_in_place();
    if (saved.hashes.empty() && (!saved.is_complete || any_set(saved.unchecked))) return std::nullopt;
    if (saved.is_complete) saved.swarm_state = std::move(record->swarm_state);
    return saved;
}

}  // namespace shoal::client
