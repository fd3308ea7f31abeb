#include "client/receive/download/saved_download.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/resume_record.hpp"
#include "common/base/digest.hpp"
#include "manifest/draft.hpp"

namespace shoal::client {
namespace {

/// What an earlier run has left.
struct SavedDownload {
    std::vector<bool> have;
    /// For a push, the SHA-1 that each piece of `have` had.
    std::string hashes{};
    /// The record describes all that is in the files, so nothing more is to be found there.
    bool is_complete = false;
    std::string swarm_state{};  ///< see ResumeDataReady; only if it is_complete
    /// The stored pieces whose hashes the origin of a draft has not sent. They are part of `have` only if the
    /// source seems to be the same.
    std::uint32_t unknown_pieces = 0;
    bool is_same_source = true;
};

/// Manifests with the same layout have each piece at the same place in the same files.
std::string layout_of(const manifest::Manifest& manifest) {
    std::string text = fmt::format("{} {}", manifest.piece_size, manifest.single_file);
    for (const manifest::FileEntry& file : manifest.files)
        text += fmt::format("\n{} {} {}", file.size, file.pad, file.path) + '\0';
    return sha256_hex(text);
}

std::string source_digest(const PushedContent& pushed) {
    return sha256_hex(pushed.attributes);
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

/// Deletes what does not belong to the staged content, and lets `transfer` resume the rest. Returns nothing
/// if no record applies to that.
std::optional<SavedDownload> load_download(Destination& destination, const DownloadContent& content,
                                           Transfer& transfer) {
    const manifest::Manifest& manifest = content.manifest;
    // Nothing is known about files that an earlier run has shared with the destination.
    const bool had_links = has_hard_links(manifest, destination.content_path());
    destination.prune(manifest);
    if (had_links) return std::nullopt;
    auto record = decode_resume_record(destination.staging().load_resume().value_or(""));
    if (!record) return std::nullopt;
    // The older version has more than a run that ended within its first piece, or that lost writes.
    if (!destination.record().reuse.empty() && !any_set(record->have)) {
        delete_recursively(destination.content_path());
        return std::nullopt;
    }
    if (!describes(*record, destination, content)) return std::nullopt;

    if (content.pushed && content.pushed->checksum) record->unchecked = record->have;
    SavedDownload saved{record->have, record->hashes};
    saved.is_same_source = !content.pushed || record->source == source_digest(*content.pushed);
    if (content.pushed) compare_with_source(saved, content);
    const StagedFiles& files = transfer.resume(manifest, saved.have, *record);
    if (files.needs_full_check()) {
        transfer.leave();
        return std::nullopt;
    }
    saved.have = files.remaining(std::move(saved.have));
    const bool same_torrent =
        !content.pushed || (!content.late_hashes && record->info_hash == manifest.info_hash());
    saved.is_complete = record->stopped && !files.has_changed() && same_torrent &&
                        saved.have == record->have && !destination.reads_in_place();
    if (saved.is_complete) saved.swarm_state = std::move(record->swarm_state);
    return saved;
}

/// Returns whether more than an eighth of the wanted bytes are staged, but useless without the real hashes.
bool is_worth_awaiting_hashes(const Destination& destination, const manifest::Manifest& manifest,
                              const std::optional<SavedDownload>& saved) {
    constexpr std::uint64_t kShares = 8;
    if (saved && saved->is_same_source) return false;
    const manifest::Manifest wanted = destination.wanted(manifest);
    const std::uint64_t undecided =
        saved ? std::uint64_t{saved->unknown_pieces} * manifest.piece_size
              : wanted.total_size - missing_space(wanted, destination.content_path());
    return undecided > wanted.total_size / kShares;
}

}  // namespace

void save_download(Destination& destination, const DownloadContent& content, const StagedFiles& files,
                   const ResumeDataReady& data, bool stopped) {
    const manifest::Manifest& manifest = content.manifest;
    ResumeRecord record = files.record(data.have, stopped);
    record.swarm_state = data.swarm_state;
    if (content.pushed) {
        record.layout = layout_of(manifest);
        record.source = source_digest(*content.pushed);
        record.hashes = content.lacks_hashes() ? content.accepted_hashes()
                                               : manifest::v1_hashes_of(content.source.manifest);
        if (!content.late_hashes) record.info_hash = manifest.info_hash();
    }
    destination.staging().save_resume(encode_resume_record(record));
}

std::optional<ResumedPieces> find_resumed_pieces(DownloadClaim& claim, Transfer& transfer) {
    Destination& destination = claim.destination();
    const DownloadContent& content = claim.content();
    const bool begun = is_there(destination.content_path());
    const bool has_data = begun || !destination.record().reuse.empty() || destination.reads_in_place();
    // The torrent of a magnet link cannot be given pieces.
    if (has_data || !transfer.is_joined()) transfer.leave();
    std::optional<SavedDownload> saved = begun ? load_download(destination, content, transfer) : std::nullopt;
    ResumedPieces resumed{saved ? saved->have : std::vector<bool>(content.manifest.piece_count)};
    if (content.lacks_hashes()) {
        if (begun && is_worth_awaiting_hashes(destination, content.manifest, saved)) return std::nullopt;
        for (std::size_t piece = 0; saved && piece < saved->have.size(); ++piece)
            if (saved->have[piece])
                content.late_hashes->accept(piece, manifest::piece_hash(saved->hashes, piece));
        resumed.needs_hashes = saved && saved->is_same_source && saved->unknown_pieces > 0;
        resumed.have = either(std::move(resumed.have), destination.pieces_in_place());
    } else if (saved && saved->is_complete) {
        resumed.swarm_state = std::move(saved->swarm_state);
    } else if (has_data) {
        OlderVersion older;
        if (saved) older.pieces = saved->have;
        resumed.have = transfer.start_from(destination.reuse_job(content.source.manifest, content.manifest,
                                                                 std::move(older))(claim.checking()));
    }
    return resumed;
}

}  // namespace shoal::client
